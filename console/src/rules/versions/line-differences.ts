export interface Line {
  change: 'same' | 'removed' | 'added';
  text: string;
  /** In the text that has it; in the later one where both do. */
  number: number;
}

/** Beyond it the lines between the first and the last difference count as replaced: the table would be too large. */
const cellsMax = 4_000_000;

/** The lines of both texts, by their longest common subsequence. */
export function lineDifferences(earlier: string, later: string): Line[] {
  const [a, b] = [earlier, later].map((text) => text.replace(/\n$/, '').split('\n'));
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
