// What is wrong with a pipeline, as one of the causes for which docs/runbook says what to do.
import type { Shape } from '@/api/types';

type Program = Shape<'ProgramOverview'>;
export type Cause = 'memory' | 'failed' | 'cluster' | 'sink' | 'source' | 'busy' | 'behind' | 'letters';

/** By the sentences of src/server/overview.cpp; the first that fits counts. */
const lateBecause: [RegExp, Cause][] = [
  [/the sink `/, 'sink'],
  [/the source `/, 'source'],
  [/busy with one step/, 'busy'],
  [/^Late by /, 'behind'],
];

function causeOf({ health, status }: Program): Cause | undefined {
  if (health === 'failed') return /--max-\w+-memory|runs short|ran out of/.test(status) ? 'memory' : 'failed';
  if (health === 'late') return lateBecause.find(([words]) => words.test(status))?.[1] ?? 'cluster';
  return undefined;
}

/** The pipelines by cause, in their own order, which has the worst first; dead letters come last. */
export function byCause(programs: Program[]): [Cause, Program[]][] {
  const groups = new Map<Cause, Program[]>();
  const add = (cause: Cause | undefined, program: Program) =>
    cause && groups.set(cause, [...(groups.get(cause) ?? []), program]);
  for (const program of programs) add(causeOf(program), program);
  for (const program of programs) if (program.sums.dead_letters > 0) add('letters', program);
  return [...groups];
}
