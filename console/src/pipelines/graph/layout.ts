// Places a graph in columns from left to right. An edge that passes a column gets a lane of its own there, so that it
// runs behind no node (Sugiyama, Tagawa and Toda 1981, with one sweep by barycentres).

const large = { width: 208, height: 108 };
const small = { width: 136, height: 52 };
const lane = { width: 0, height: 8 };
/** Behind a node its edges run together for so long; their rate stands there. */
export const stemWidth = 104;
const bendWidth = 48;
const gap = 16;

export interface Edge {
  from: number;
  to: number;
}

export interface Layout {
  /** By the id of the node, from left to right. */
  places: Map<number, { x: number; y: number; width: number; height: number }>;
  /** For SVG, in the order of the edges. */
  paths: string[];
  width: number;
  height: number;
}

/** A node, or a lane. */
interface Slot {
  id?: number;
  size: { width: number; height: number };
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
    const half = slot.size.height / 2;
    slot.middle = Math.max(wish(slot), bottom + half, large.height / 2);
    bottom = slot.middle + half + gap;
  }
  return bottom - gap;
}

function pathOf(way: Slot[], lefts: number[]): string {
  let path = `M${lefts[way[0].column] + way[0].size.width} ${way[0].middle}`;
  for (const [index, { column, middle }] of way.slice(1).entries()) {
    const x = lefts[column];
    path += `H${x - bendWidth}C${x - 24} ${way[index].middle} ${x - 32} ${middle} ${x - 6} ${middle}`;
  }
  return path;
}

/** Small nodes have a name alone, and no rate behind them. */
export function layOut(ids: number[], edges: Edge[], isSmall: (id: number) => boolean): Layout {
  const columns = columnsOf(ids, edges);
  const nodes = new Map(
    ids.map((id): [number, Slot] => [
      id,
      { id, size: isSmall(id) ? small : large, column: columns.get(id)!, before: [], middle: 0 },
    ]),
  );
  const lanes = new Map<string, Slot>();
  const ways = edges.map(({ from, to }) => {
    const way = [nodes.get(from)!];
    const end = nodes.get(to)!;
    for (let column = way[0].column + 1; column < end.column; column++) {
      const name = `${from} ${column}`;
      if (!lanes.has(name)) lanes.set(name, { size: lane, column, before: [way.at(-1)!], middle: 0 });
      way.push(lanes.get(name)!);
    }
    end.before.push(way.at(-1)!);
    return [...way, end];
  });

  const slots = [...nodes.values(), ...lanes.values()];
  const count = Math.max(0, ...columns.values()) + 1;
  const inColumns = Array.from({ length: count }, (_, at) => slots.filter(({ column }) => column === at));
  const heights = inColumns.map(stack);
  const lefts = [0];
  for (const column of inColumns) {
    const width = column.some(({ size }) => size === large) ? large.width + stemWidth : small.width;
    lefts.push(lefts.at(-1)! + width + bendWidth);
  }
  const inOrder = [...nodes.values()].sort((one, other) => one.column - other.column || one.middle - other.middle);
  return {
    places: new Map(
      inOrder.map(({ id, size, column, middle }) => [id!, { x: lefts[column], y: middle - size.height / 2, ...size }]),
    ),
    paths: ways.map((way) => pathOf(way, lefts)),
    width: lefts.at(-1)! - bendWidth,
    height: Math.max(...heights),
  };
}
