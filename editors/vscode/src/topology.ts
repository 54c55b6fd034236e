// The streams of a program, what they read and where they write: asked of the program itself, drawn from left to right.
import { runProgram } from './program';

export interface Node {
  id: number;
  name: string;
  node_type: 'Source' | 'Stream' | 'Sink';
  operation_summary: string;
}
export interface Edge {
  from: number;
  to: number;
  label: string;
}
export interface Topology {
  nodes: Node[];
  edges: Edge[];
}

/** Fails with what is wrong with the program. */
export async function topologyOf(program: string, file: string, folder: string): Promise<Topology> {
  const questions = [{ cmd: 'load_file', path: file }, { cmd: 'get_topology' }, { cmd: 'quit' }];
  const answer = await runProgram(program, ['interactive', '--json'], { folder, input: questions.map((question) => `${JSON.stringify(question)}\n`).join('') });
  for (const line of answer.output.split('\n')) {
    if (line === '') continue;
    const message = JSON.parse(line) as { type: string; message?: string } & Topology;
    if (message.type === 'error') throw new Error(message.message);
    if (message.type === 'topology') return withSinks({ nodes: message.nodes, edges: message.edges });
  }
  throw new Error(answer.errors.trim() || `${program} returned no result for ${file}`);
}

/** Edges end at streams; where these write stands in their operators. */
function withSinks({ nodes, edges }: Topology): Topology {
  const sinks = new Map(nodes.filter((node) => node.node_type === 'Sink').map((node) => [node.name, node.id]));
  const written = nodes.flatMap((node) =>
    Array.from(node.operation_summary.matchAll(/(?:^|\s)to\(([^,)\s]+)/g), ([, name = '']) => ({ from: node.id, to: sinks.get(name) ?? -1, label: name })));
  return { nodes, edges: [...edges, ...written.filter((edge) => edge.to >= 0)] };
}

/** The column of each node: behind all that it reads. */
export function columns({ nodes, edges }: Topology): Map<number, number> {
  const column = new Map(nodes.map((node) => [node.id, 0]));
  // No longer than there are nodes, whatever the edges say.
  for (let round = 0, moved = true; moved && round < nodes.length; ++round) {
    moved = false;
    for (const { from, to } of edges) {
      const behind = (column.get(from) ?? 0) + 1;
      if (from === to || (column.get(to) ?? 0) >= behind) continue;
      column.set(to, behind);
      moved = true;
    }
  }
  return column;
}

const escape = (text: string) => text.replace(/[&<>"]/g, (mark) => `&#${mark.charCodeAt(0)};`);
const clipped = (text: string, max: number) => (text.length <= max ? text : `${text.slice(0, max - 1)}…`);

const width = 210;
const height = 52;
const gapAcross = 70;
const gapDown = 22;
const charactersMax = 30;

/** An SVG in the colours of the editor. Each node has its name in `data-name`. */
export function drawing(topology: Topology): string {
  const column = columns(topology);
  const rows = new Map<number, number>();
  const place = new Map<number, { x: number; y: number }>();
  const above = (id: number): number => {
    const read = topology.edges.filter((edge) => edge.to === id).map((edge) => place.get(edge.from)?.y ?? 0);
    return read.length === 0 ? 0 : read.reduce((sum, y) => sum + y, 0) / read.length;
  };
  const last = Math.max(0, ...column.values());
  for (let at = 0; at <= last; ++at) {
    const here = topology.nodes.filter((node) => column.get(node.id) === at).map((node) => ({ node, y: above(node.id) }));
    for (const { node } of here.sort((a, b) => a.y - b.y)) {
      const row = rows.get(at) ?? 0;
      rows.set(at, row + 1);
      place.set(node.id, { x: 10 + at * (width + gapAcross), y: 10 + row * (height + gapDown) });
    }
  }
  const lines = topology.edges.map(({ from, to }) => {
    const a = place.get(from);
    const b = place.get(to);
    if (!a || !b) return '';
    const [x1, y1, x2, y2] = [a.x + width, a.y + height / 2, b.x, b.y + height / 2];
    return `<path class="edge" d="M${x1} ${y1} C${x1 + gapAcross / 2} ${y1} ${x2 - gapAcross / 2} ${y2} ${x2 - 2} ${y2}" marker-end="url(#end)"/>`;
  });
  const boxes = topology.nodes.map((node) => {
    const { x, y } = place.get(node.id) ?? { x: 0, y: 0 };
    return (
      `<g class="${node.node_type.toLowerCase()}" data-name="${escape(node.name)}" tabindex="0" role="button"><title>${escape(`${node.name}\n${node.operation_summary}`)}</title>` +
      `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="${node.node_type === 'Stream' ? 6 : 24}"/>` +
      `<text x="${x + 14}" y="${y + 21}" class="name">${escape(clipped(node.name, charactersMax - 4))}</text>` +
      `<text x="${x + 14}" y="${y + 39}">${escape(clipped(node.operation_summary || (node.node_type === 'Source' ? 'events' : ''), charactersMax))}</text></g>`
    );
  });
  const across = 20 + (last + 1) * (width + gapAcross) - gapAcross;
  const down = 20 + Math.max(1, ...rows.values()) * (height + gapDown) - gapDown;
  return (
    `<svg xmlns="http://www.w3.org/2000/svg" width="${across}" height="${down}" viewBox="0 0 ${across} ${down}">` +
    '<defs><marker id="end" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0 8 4 0 8z"/></marker></defs>' +
    `${lines.join('')}${boxes.join('')}</svg>`
  );
}
