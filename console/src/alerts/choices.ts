// The items of the filters.
import { computed } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive } from '@/api/live';
import { t } from '@/frame/texts';
import { severities } from './alert';

export const unresolved = 'open,acknowledged';

type Item = { value: string; title: string };

/** A link may set a value that is not offered. */
const withAll = (items: Item[], current: string, all = ''): Item[] => [
  { value: all, title: t('alerts.search.all') },
  ...items,
  ...(current === all || items.some(({ value }) => value === current) ? [] : [{ value: current, title: current }]),
];

export const stateItems = (current: string, all = '') =>
  withAll(
    [
      { value: unresolved, title: t('alerts.states.unresolved') },
      ...['open', 'acknowledged', 'resolved'].map((value) => ({ value, title: t(`alerts.states.${value}`) })),
    ],
    current,
    all,
  );

export const severityItems = (current: string) =>
  withAll(
    severities.map((value) => ({ value, title: t(`alerts.severities.${value}`) })),
    current,
  );

export function usePipelineItems(current: () => string) {
  const live = useLive();
  // The live overview has a first page of pipelines only.
  const all = useAnswer(() =>
    live.overview?.pagination.has_more ? request('get', '/api/v1/pipelines', { query: { limit: 1000 } }) : null,
  );
  return computed(() => {
    const known = (all.data?.pipelines ?? live.overview?.programs ?? []).map(({ id, name }) => ({
      value: id,
      title: name,
    }));
    return withAll(
      known.sort((a, b) => a.title.localeCompare(b.title)),
      current(),
    );
  });
}
