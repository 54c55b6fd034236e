import type { Answer, PipelineOverview, Shape } from '@/api/types';
import type { Edge } from './layout';

export type Topology = Answer<'get', '/api/v1/pipelines/{id}/topology'>;

/** Whether an operator, as the server writes it, is `to(NAME ...` or `alert(... to: NAME ...`. */
function writesTo(operator: string, connector: string): boolean {
  const withoutTexts = operator.replace(/"(?:\\.|[^"\\])*"/g, '""');
  // A webhook goes by its host, or by that word where its address is not known before it runs.
  const webhook = /^alert\(.*\bwebhook:/.test(withoutTexts);
  if (webhook && (/\bwebhook:\s*"https?:\/\/(?:[^"/]*@)?([^"/?#]+)/.exec(operator)?.[1] ?? 'webhook') === connector)
    return true;
  return /^(?:to\(|alert\(.*?\bto:\s*)([\p{L}\p{N}_]+)/u.exec(withoutTexts)?.[1] === connector;
}

/** The topology has a node for each use of a connector, and no edges to them. Here it has one, with its edges. */
export function connected(
  topology: Topology,
  details: PipelineOverview,
): { nodes: Shape<'TopologyNode'>[]; edges: Edge[] } {
  const inner = topology.nodes.filter((node) => node.node_type !== 'Sink');
  const sinks = [
    ...new Map(topology.nodes.filter((node) => node.node_type === 'Sink').map((node) => [node.name, node])).values(),
  ];
  const toSinks = details.streams.flatMap(({ name, operators }) => {
    const from = inner.find((node) => node.name === name && node.node_type !== 'Source');
    const written = sinks.filter((sink) => operators.some(({ operator }) => writesTo(operator, sink.name)));
    return from ? written.map((sink) => ({ from: from.id, to: sink.id })) : [];
  });
  const edges = new Map([...topology.edges, ...toSinks].map(({ from, to }) => [`${from} ${to}`, { from, to }]));
  return { nodes: [...inner, ...sinks], edges: [...edges.values()] };
}
