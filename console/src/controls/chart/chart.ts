// The geometry of charts.

export type Range = [low: number, high: number];
export type Point = [x: number, y: number];
export interface Series {
  name: string;
  points: Point[];
}
export interface Threshold {
  value: number;
  label: string;
}
export interface Mark {
  time: number;
  value?: number;
  label: string;
}

const roundDurations = [
  ...[1, 10, 100, 500],
  ...[1, 2, 5, 10, 30].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60_000),
  ...[1, 2, 3, 6, 12].map((hours) => hours * 3_600_000),
  ...[1, 2, 3, 7, 14, 30, 90, 365].map((days) => days * 86_400_000),
];
export const durationAtLeast = (ms: number) => roundDurations.find((each) => each >= ms) ?? roundDurations.at(-1)!;
export const durationAtMost = (ms: number) => roundDurations.findLast((each) => each <= ms) ?? roundDurations[0];

/** The least and the greatest finite number. Spreading a long list into `Math.min` would overflow the stack. */
export function rangeOf(numbers: number[]): Range | undefined {
  let [low, high] = [Infinity, -Infinity];
  for (const each of numbers) {
    if (!Number.isFinite(each)) continue;
    if (each < low) low = each;
    if (each > high) high = each;
  }
  return low <= high ? [low, high] : undefined;
}

/** The points that can be drawn, from left to right. */
export const drawable = (points: Point[]): Point[] =>
  points.filter(([x, y]) => Number.isFinite(x) && Number.isFinite(y)).sort(([one], [other]) => one - other);

/** The distances between neighbors that differ, in ascending order. */
export function gapsOf(points: Point[]): Float64Array {
  const gaps = Float64Array.from(points, ([x], index) => (index ? x - points[index - 1][0] : 0));
  return gaps.filter((gap) => gap > 0).sort();
}

/** The index of the point that is nearest to `x`, of points in order. */
export function nearest(points: Point[], x: number): number {
  let [low, high] = [0, points.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (points[middle + 1][0] - x < x - points[middle][0]) low = middle + 1;
    else high = middle;
  }
  return low;
}

function multiples([low, high]: Range, step: number): number[] {
  const first = Math.ceil(low / step);
  return Array.from({ length: Math.floor(high / step) - first + 1 }, (_, index) => (first + index) * step + 0);
}

/** At most about `count` round numbers. */
export function numberTicks(range: Range, count: number, stepMin = 0): number[] {
  const rough = Math.max((range[1] - range[0]) / count, stepMin);
  const power = 10 ** Math.floor(Math.log10(rough));
  return multiples(range, power * ([1, 2, 5].find((factor) => factor * power >= rough) ?? 10));
}

/** Round times in a range of wall-clock milliseconds. */
export function timeTicks(range: Range, count: number): { at: number; label: string }[] {
  const day = 86_400_000;
  const rough = (range[1] - range[0]) / count;
  const tick = (at: number, from: number, to: number) => ({ at, label: new Date(at).toISOString().slice(from, to) });
  if (rough > 14 * day) {
    const [first, last] = range.map((at) => new Date(at).getUTCFullYear() * 12 + new Date(at).getUTCMonth());
    const months = multiples([first + 1, last], Math.ceil(rough / (31 * day)));
    return months.map((month) => tick(Date.UTC(Math.floor(month / 12), month % 12), 0, 7));
  }
  const step = durationAtLeast(rough);
  return multiples(range, step).map((at) =>
    at % day ? tick(at, 11, step < 1000 ? 23 : step < 60_000 ? 19 : 16) : tick(at, 0, 10),
  );
}

/** Keeps the first, lowest, highest and last point of each pixel column, so that no spike is lost. */
export function linePath(points: Point[], gapMin: number): string {
  let path = '';
  for (let begin = 0, end = 0; begin < points.length; begin = end) {
    const [x, first] = points[begin];
    let [low, high] = [first, first];
    for (end = begin + 1; end < points.length && points[end][0] - x < 1; end++) {
      [low, high] = [Math.min(low, points[end][1]), Math.max(high, points[end][1])];
    }
    const isJoined = begin > 0 && x - points[begin - 1][0] < gapMin;
    path += `${isJoined ? 'L' : 'M'}${x.toFixed(1)} ${[first, low, high, points[end - 1][1]].map((y) => y.toFixed(1)).join('V')}`;
  }
  return path;
}

/** Bars that begin in the same pixel column are drawn as one, which covers them all. */
export function barPath(points: Point[], width: number, base: number, right: number): string {
  let path = '';
  for (let begin = 0, end = 0; begin < points.length; begin = end) {
    const x = points[begin][0];
    let [low, high] = [base, base];
    for (end = begin; end < points.length && points[end][0] - x < 1; end++) {
      [low, high] = [Math.min(low, points[end][1]), Math.max(high, points[end][1])];
    }
    if (low === high) continue;
    const edge = Math.max(Math.min(x + width - 1, right), x + 1);
    path += `M${x.toFixed(1)} ${high.toFixed(1)}V${Math.min(low, high - 1.5).toFixed(1)}H${edge.toFixed(1)}V${high.toFixed(1)}Z`;
  }
  return path;
}

/** The number of times in each interval of that length, by its start. */
export function histogram(times: number[], interval: number): Point[] {
  const counts = new Map<number, number>();
  for (const time of times) {
    const start = Math.floor(time / interval) * interval;
    counts.set(start, (counts.get(start) ?? 0) + 1);
  }
  return [...counts];
}
