// The geometry of the chart.
import { durationAtLeast } from './thresholds';

export interface Mark {
  time: number;
  message: string;
  value: unknown;
}
export type Range = [low: number, high: number];
export type Point = [x: number, y: number];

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

/** The number of times in each interval of that length, by its start. */
export function histogram(times: number[], interval: number): Point[] {
  const counts = new Map<number, number>();
  for (const time of times) {
    const start = Math.floor(time / interval) * interval;
    counts.set(start, (counts.get(start) ?? 0) + 1);
  }
  return [...counts];
}
