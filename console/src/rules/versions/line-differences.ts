export interface Line {
  change: 'same' | 'removed' | 'added';
  text: string;
  /** In the text that has it; in the later one where both do. */
  number: number;
}

/** Beyond it, texts are divided at their unique lines, and a part that is still too large counts as replaced. */
const cellsMax = 4_000_000;

/** The lines of both texts. */
export function lineDifferences(earlier: string, later: string): Line[] {
  const [a, b] = [earlier, later].map((text) => text.replace(/\n$/, '').split('\n'));
  const cuts = (a.length + 1) * (b.length + 1) > cellsMax ? anchors(a, b) : [];
  const lines: Line[] = [];
  let from = { i: 0, j: 0 };
  for (const to of [...cuts, { i: a.length, j: b.length }]) {
    for (const line of partDifferences(a.slice(from.i, to.i), b.slice(from.j, to.j))) {
      line.number += line.change === 'removed' ? from.i : from.j;
      lines.push(line);
    }
    from = to;
  }
  return lines;
}

/** The changed lines and their neighbors. */
export function aroundChanges(lines: Line[]): Line[] {
  const context = 5;
  return lines.filter((_, at) =>
    lines.slice(Math.max(0, at - context), at + context + 1).some(({ change }) => change !== 'same'),
  );
}

interface Anchor {
  i: number;
  j: number;
  previous?: Anchor;
}

/** The longest common sequence of lines that occur once in each text, as in patience diff. */
function anchors(a: string[], b: string[]): Anchor[] {
  const [inA, inB] = [a, b].map((lines) => {
    const positions = new Map<string, number>();
    lines.forEach((line, at) => positions.set(line, positions.has(line) ? -1 : at));
    return positions;
  });
  const ends: Anchor[] = [];
  for (const [line, i] of inA) {
    const j = inB.get(line) ?? -1;
    if (i < 0 || j < 0) continue;
    let [low, high] = [0, ends.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (ends[middle].j < j) low = middle + 1;
      else high = middle;
    }
    ends[low] = { i, j, previous: ends[low - 1] };
  }
  const found: Anchor[] = [];
  for (let each = ends.at(-1); each; each = each.previous) found.push(each);
  return found.reverse();
}

/** By the longest common subsequence. */
function partDifferences(a: string[], b: string[]): Line[] {
  let head = 0;
  while (head < a.length && a[head] === b[head]) head++;
  let [endA, endB] = [a.length, b.length];
  while (endA > head && endB > head && a[endA - 1] === b[endB - 1]) [endA, endB] = [endA - 1, endB - 1];

  const width = endB - head + 1;
  const cells = (endA - head + 1) * width;
  const table = new Uint16Array(cells > cellsMax ? 0 : cells);
  const cell = (i: number, j: number) => (i - head) * width + j - head;
  /** How many lines the rests of the two have in common. */
  const common = (i: number, j: number) => table[cell(i, j)] ?? 0;
  for (let i = endA - 1; table.length && i >= head; i--) {
    for (let j = endB - 1; j >= head; j--) {
      table[cell(i, j)] = a[i] === b[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
    }
  }

  const lines: Line[] = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    const isBetween = i < endA && j < endB;
    if (j < head || (i >= endA && j >= endB) || (isBetween && a[i] === b[j])) {
      lines.push({ change: 'same', text: a[i++], number: ++j });
    } else if (j >= endB || (isBetween && common(i + 1, j) >= common(i, j + 1))) {
      lines.push({ change: 'removed', text: a[i], number: ++i });
    } else {
      lines.push({ change: 'added', text: b[j], number: ++j });
    }
  }
  return lines;
}
