// What is wrong with a pipeline, as one of the causes for which docs/runbook says what to do.
import type { Shape } from '@/api/types';

type Program = Shape<'ProgramOverview'>;
export type Cause = 'memory' | 'failed' | 'cluster' | 'sink' | 'source' | 'split' | 'busy' | 'behind' | 'letters';

const byCode: Partial<Record<Shape<'Cause'>['code'], Cause>> = {
  pipeline_memory_limit: 'memory',
  tenant_memory_limit: 'memory',
  server_memory_limit: 'memory',
  out_of_memory: 'memory',
  sink_slow: 'sink',
  sink_unreachable: 'sink',
  source_unreachable: 'source',
  source_stalled: 'split',
  busy: 'busy',
  backlog: 'behind',
};

function causeOf({ health, cause }: Program): Cause | undefined {
  if (health !== 'failed' && health !== 'late') return undefined;
  return byCode[cause?.code ?? 'error'] ?? (health === 'failed' ? 'failed' : 'cluster');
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
