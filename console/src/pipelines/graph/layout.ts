// Places a graph in columns from left to right. An edge that passes a column gets a lane of its own there, so that it
// runs behind no node (Sugiyama, Tagawa and Toda 1981, with one sweep by barycentres).

export const nodeWidth = 208;
export const nodeHeight = 108;
/** Behind a node its edges run together for so long; their rate stands there. */
export const stemWidth = 104;
const bendWidth = 48;
const columnWidth = nodeWidth + stemWidth + bendWidth;
const laneHeight = 8;
const gap = 16;

export interface Edge {
  from: number;
  to: number;
}

export interface Layout {
  /** By the id of the node, from left to right. */
  places: Map<number, { x: number; y: number }>;
  /** For SVG, in the order of the edges. */
  paths: string[];
  width: number;
  height: number;
}

/** A node, or a lane. */
interface Slot {
  id?: number;
  column: number;
  before: Slot[];
  middle: number;
}

/** The longest way to each node. An edge that closes a circle does not count. */
function columnsOf(ids: number[], edges: Edge[]): Map<number, number> {
  const columns = new Map<number, number>();
  function columnOf(id: number): number {
    if (!columns.has(id)) {
      columns.set(id, -1);
      columns.set(id, Math.max(0, ...edges.filter(({ to }) => to === id).map(({ from }) => columnOf(from) + 1)));
    }
    return columns.get(id)!;
  }
  ids.forEach(columnOf);
  return columns;
}

/** Each as near to the middle of what it reads as those above it allow. Gives the height that they take. */
function stack(slots: Slot[]): number {
  const wish = ({ before }: Slot) => before.reduce((sum, { middle }) => sum + middle / before.length, 0);
  let bottom = 0;
  for (const slot of [...slots].sort((one, other) => wish(one) - wish(other))) {
    const half = (slot.id === undefined ? laneHeight : nodeHeight) / 2;
    slot.middle = Math.max(wish(slot), bottom + half);
    bottom = slot.middle + half + gap;
  }
  return bottom - gap;
}

function pathOf(way: Slot[]): string {
  let path = `M${way[0].column * columnWidth + nodeWidth} ${way[0].middle}`;
  for (const [index, { column, middle }] of way.slice(1).entries()) {
    const x = column * columnWidth;
    path += `H${x - bendWidth}C${x - 24} ${way[index].middle} ${x - 32} ${middle} ${x - 6} ${middle}`;
  }
  return path;
}

export function layOut(ids: number[], edges: Edge[]): Layout {
  const columns = columnsOf(ids, edges);
  const nodes = new Map(ids.map((id): [number, Slot] => [id, { id, column: columns.get(id)!, before: [], middle: 0 }]));
  const lanes = new Map<string, Slot>();
  const ways = edges.map(({ from, to }) => {
    const way = [nodes.get(from)!];
    const end = nodes.get(to)!;
    for (let column = way[0].column + 1; column < end.column; column++) {
      const name = `${from} ${column}`;
      if (!lanes.has(name)) lanes.set(name, { column, before: [way.at(-1)!], middle: 0 });
      way.push(lanes.get(name)!);
    }
    end.before.push(way.at(-1)!);
    return [...way, end];
  });

  const slots = [...nodes.values(), ...lanes.values()];
  const count = Math.max(0, ...columns.values()) + 1;
  const heights = Array.from({ length: count }, (_, at) => stack(slots.filter(({ column }) => column === at)));
  const inOrder = [...nodes.values()].sort((one, other) => one.column - other.column || one.middle - other.middle);
  return {
    places: new Map(
      inOrder.map(({ id, column, middle }) => [id!, { x: column * columnWidth, y: middle - nodeHeight / 2 }]),
    ),
    paths: ways.map(pathOf),
    width: count * columnWidth - bendWidth,
    height: Math.max(...heights),
  };
}
