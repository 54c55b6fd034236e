import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive } from '@/api/live';
import { useOffset } from '@/controls/offset';
import { offsetPages } from '@/controls/pages';

export const overviewPages = offsetPages(
  (query) => request('get', '/api/v1/overview', { query }),
  (page) => page.programs,
);

/** The part of the overview that the address names. The live stream has the first; others are asked for on its ticks. */
export function useOverviewPage() {
  const live = useLive();
  const offset = useOffset();
  const command = computed(() => request('get', '/api/v1/overview', { query: { offset: offset.value || undefined } }));
  const asked = useAnswer(() => (offset.value > 0 ? command.value : null));
  watch(() => live.tick, asked.reload);
  return { asked, command, overview: computed(() => (offset.value > 0 ? asked.data : live.overview)) };
}
