// The API counts open alerts among the health issues. The console shows them apart: they mean that a pipeline works.
import type { Shape } from '@/api/types';

type Pipeline = Shape<'ProgramOverview'>;
type Issue = Shape<'HealthIssue'>;

export const levels: Shape<'HealthLevel'>[] = ['critical', 'warning', 'unknown', 'ok', 'inactive'];

const isCritical = ({ cause }: Issue) => cause.code === 'critical_alerts';
const isAlert = (issue: Issue) => isCritical(issue) || issue.cause.code === 'open_alerts';
const total = (issues: Issue[]) => issues.reduce((sum, { count }) => sum + (count ?? 0), 0);

export const openAlertsOf = ({ issues }: Pipeline) => ({
  count: total(issues.filter(isAlert)),
  critical: total(issues.filter(isCritical)),
});

/** The pipeline with only its faults as issues. */
export function withoutAlerts(pipeline: Pipeline): Pipeline {
  const issues = pipeline.issues.filter((issue) => !isAlert(issue));
  const removed = pipeline.issues.length - issues.length;
  const isInactive = pipeline.health === 'paused' || pipeline.health === 'stopped';
  const level = issues[0]?.level ?? (isInactive ? 'inactive' : 'ok');
  return { ...pipeline, issues, level, issue_count: pipeline.issue_count - removed };
}
