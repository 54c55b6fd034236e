// How pipelines are, in words. The server's sentences are English; other languages get theirs from its fields.
import type { Health, Overview, Shape } from '@/api/types';
import { preferences } from '@/frame/preferences';
import { t } from '@/frame/texts';

const namedMax = 3;

function some(names: string[]): string {
  const named = names
    .slice(0, namedMax)
    .map((name) => `\`${name}\``)
    .join(', ');
  return names.length > namedMax ? t('shift.summary.andMore', { named, count: names.length - namedMax }) : named;
}

export function summaryOf({ summary, programs, total }: Overview): string {
  if (preferences.language === 'en') return summary;
  if (total === 0) return t('shift.summary.none');
  const kindOf = (health: Health) => (health === 'silent' ? 'fine' : health);
  const parts = (['failed', 'late', 'starting', 'fine', 'paused', 'stopped'] as const).flatMap((kind) => {
    const names = programs.filter(({ health }) => kindOf(health) === kind).map(({ name }) => name);
    if (kind === 'fine' && names.length === total) return [t('shift.summary.allFine', { count: total })];
    return names.length > 0 ? [t(`shift.summary.${kind}`, { count: names.length, names: some(names) })] : [];
  });
  if (total > programs.length) parts.push(t('shift.summary.uncounted', { count: total - programs.length }));
  return parts.join('; ');
}

/** Causes are the server's own words. */
export function statusOf({ health, status }: Shape<'ProgramOverview'>): { text: string; lang?: string } {
  const isOwn = preferences.language === 'en' || health === 'failed' || health === 'late';
  return isOwn ? { text: status, lang: 'en' } : { text: t(`shift.status.${health}`) };
}
