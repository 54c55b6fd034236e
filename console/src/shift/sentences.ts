// How pipelines are, in words. The server's sentences are English; other languages get theirs from its fields.
import type { Overview, Shape } from '@/api/types';
import { formatBytes, formatDuration } from '@/frame/numbers';
import { preferences } from '@/frame/preferences';
import { hasText, t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import { withoutAlerts } from './faults';

const namedMax = 3;

const quoted = (names?: string[] | null) => (names ?? []).map((name) => `\`${name}\``).join(', ');

function some(names: string[]): string {
  const named = quoted(names.slice(0, namedMax));
  return names.length > namedMax ? t('shift.summary.andMore', { named, count: names.length - namedMax }) : named;
}

/** Abandoned searches and early releases share their code with evictions, but have other causes and remedies. */
function topicOf({ cause, counter }: Shape<'HealthIssue'>): string {
  return counter === 'search_abandoned' || counter === 'released_early' ? counter : cause.code;
}

/** Falls back to the server's message for causes that have no translation. */
export function issueText(issue: Shape<'HealthIssue'>): { text: string; lang?: string } {
  const { cause, count, total, stream, counter, event_type, since, split } = issue;
  const key = `shift.causes.${topicOf(issue)}`;
  if (!hasText(key)) return { text: issue.message, lang: 'en' };
  const { connector } = cause;
  const isOfType = event_type && !issue.ahead_ms;
  const source = t(`shift.sources.${split ? 'split' : isOfType ? 'type' : connector ? 'connector' : 'http'}`, {
    connector,
    event_type,
    split,
  });
  const reason = hasText(`shift.drops.${counter}`) ? t(`shift.drops.${counter}`) : counter;
  const text = t(key, {
    count,
    total,
    stream,
    connector,
    source,
    reason,
    since: since && formatTime(since),
    delay: formatDuration(issue.delay_ms ?? 0),
    ahead: formatDuration(issue.ahead_ms ?? 0),
    used: formatBytes(issue.used_bytes ?? 0),
    limit: formatBytes(cause.limit_bytes ?? 0),
    growth: formatBytes(Math.max(issue.growth_bytes_per_minute ?? 0, 0)),
    sender: quoted([issue.key ?? event_type ?? '']),
    streams: quoted(issue.streams),
    types: quoted(issue.event_types),
  });
  return { text: cause.worker_id ? `${text} (\`${cause.worker_id}\`)` : text };
}

/** Empty if the cause has none. */
export function remedyText(issue: Shape<'HealthIssue'>): string {
  const { watermark, blocking_seconds, wait_expired } = issue;
  if (wait_expired) return t('shift.waits.expired');
  if (blocking_seconds) return t('shift.waits.blocking', { duration: formatDuration(blocking_seconds * 1000) });
  const key = `shift.remedies.${topicOf(issue)}`;
  return hasText(key) ? t(key, { watermark }) : '';
}

function kindOf({ health, issue_count }: Shape<'ProgramOverview'>): string {
  if (health === 'failed' || health === 'late' || health === 'starting') return health;
  if (issue_count > 0) return 'attention';
  return health === 'silent' ? 'fine' : health;
}

export function summaryOf({ faults: { summary, issues }, programs, total }: Overview): string {
  if (preferences.language === 'en') return summary;
  const shared = issues.filter(({ pipeline_id }) => !pipeline_id).map((issue) => issueText(issue).text);
  const parts = ['failed', 'late', 'attention', 'starting', 'fine', 'paused', 'stopped'].flatMap((kind) => {
    const names = programs.filter((each) => kindOf(withoutAlerts(each)) === kind).map(({ name }) => name);
    if (kind === 'fine' && (shared.length > 0 || total === 0)) return [];
    if (kind === 'fine' && names.length === total) return [t('shift.summary.allFine', { count: total })];
    return names.length > 0 ? [t(`shift.summary.${kind}`, { count: names.length, names: some(names) })] : [];
  });
  if (total === 0) parts.push(t('shift.summary.none'));
  if (total > programs.length) parts.push(t('shift.summary.uncounted', { count: total - programs.length }));
  return [...shared, ...parts].join('; ');
}

/** Ignores open alerts. Causes are the server's own words. */
export function statusOf(pipeline: Shape<'ProgramOverview'>): { text: string; lang?: string } {
  const { health, status, issues } = withoutAlerts(pipeline);
  const hasAlerts = issues.length < pipeline.issues.length;
  if (issues.length > 0 && (health === 'fine' || health === 'silent')) return issueText(issues[0]);
  // The server's sentence about a pipeline that runs normally names its open alerts.
  const isNormal = health === 'fine' || health === 'silent';
  const isOwn = (preferences.language === 'en' && !(isNormal && hasAlerts)) || health === 'failed' || health === 'late';
  return isOwn ? { text: status, lang: 'en' } : { text: t(`shift.status.${health}`) };
}
