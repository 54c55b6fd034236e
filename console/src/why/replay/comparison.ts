import { membersOf } from '@/api/json';
import { outputsOf, type Output } from '@/rules/trying/outputs';
import type { Run } from '@/rules/trying/trial';

const keyOf = ({ timestamp, name, message, fields }: Output) =>
  JSON.stringify([timestamp, name, message, membersOf(fields).sort(([one], [other]) => one.localeCompare(other))]);

/** Those of `all` that `others` has not, or not as often. */
function without(all: Output[], others: Output[]): Output[] {
  const left = new Map<string, number>();
  for (const key of others.map(keyOf)) left.set(key, (left.get(key) ?? 0) + 1);
  return all.filter((output) => {
    const key = keyOf(output);
    const count = left.get(key) ?? 0;
    left.set(key, count - 1);
    return count <= 0;
  });
}

/** Before this time the lists of a run are whole. */
function wholeUntil(run: Run): number {
  const ends = [
    run.results.length < run.result_count && run.results.at(-1),
    run.alerts.length < run.alert_count && run.alerts.at(-1),
  ];
  return Math.min(...ends.map((last) => (last ? Date.parse(last.timestamp) : Infinity)));
}

/** What the second run has more and less than the first. Where one is cut, `until` is how far they were compared. */
export function compare(first: Run, second: Run) {
  const until = Math.min(wholeUntil(first), wholeUntil(second));
  const [before, after] = [first, second].map((run) =>
    outputsOf(run).filter(({ timestamp }) => Date.parse(timestamp) < until),
  );
  const lost = without(before, after);
  return {
    gained: without(after, before),
    lost,
    same: before.length - lost.length,
    until: until < Infinity ? until : undefined,
  };
}
