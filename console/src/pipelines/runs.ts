import type { Shape } from '@/api/types';

/** Whether it takes events and answers questions, now or in a moment. */
export const runs = ({ health }: Shape<'ProgramOverview'>): boolean =>
  !['paused', 'stopped', 'failed'].includes(health);
