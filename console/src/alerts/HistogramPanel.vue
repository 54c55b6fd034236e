<!-- How many alerts of a search there are in each period. Selecting a bar narrows the search to its period. -->
<script setup lang="ts">
import { computed, onScopeDispose, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive } from '@/api/live';
import type { Point, Range } from '@/controls/chart/chart';
import TimeChart from '@/controls/chart/TimeChart.vue';
import { setQuery } from '@/frame/address';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { formatDuration } from '@/frame/numbers';
import { t } from '@/frame/texts';
import type { Search } from './alert';

const props = defineProps<{ search: Search }>();
const live = useLive();
const asked = useAnswer(() => request('get', '/api/v1/alert-histogram', { query: props.search }));

// Counting reads every alert, so a slow count is repeated less often.
let counted = live.overview?.alerts_revision;
let [idleAt, isPausing, isGone] = [0, false, false];
watch(
  () => live.tick,
  async function recount() {
    if (isPausing || counted === live.overview?.alerts_revision) return;
    isPausing = true;
    await new Promise((resolve) => setTimeout(resolve, idleAt - performance.now()));
    const begun = performance.now();
    counted = live.overview?.alerts_revision;
    if (!isGone) await asked.reload();
    idleAt = performance.now() + 1000 + 20 * (performance.now() - begun);
    isPausing = false;
    if (!isGone) await recount();
  },
);
onScopeDispose(() => (isGone = true));

/** It stays while another search loads, so that the chart keeps the focus. */
const histogram = computed<typeof asked.data>((before) => asked.data ?? (asked.error ? undefined : before));
const buckets = computed(() => histogram.value?.buckets ?? []);
const series = computed(() => [
  {
    name: t('alerts.histogram.per', { duration: formatDuration(histogram.value?.interval_ms ?? 0) }),
    points: buckets.value.map(({ from, count }): Point => [Date.parse(from), count]),
  },
]);

/** The first and the last bar may reach beyond the range that was counted. */
function narrow([start]: Range): void {
  const bucket = buckets.value.find(({ from }) => Date.parse(from) === start)!;
  const from = (bucket === buckets.value[0] && props.search.from) || bucket.from;
  const until = (bucket === buckets.value.at(-1) && props.search.until) || bucket.until;
  void setQuery({ from, until, last: '' }, true);
}
</script>

<template>
  <Panel :title="t('alerts.histogram.title')" :request="asked.request" class="histogram">
    <template #actions>
      <span v-if="asked.data" class="muted" data-test="histogram-total">{{
        t('alerts.histogram.total', { count: asked.data.total })
      }}</span>
    </template>
    <Trouble v-if="asked.error" :error="asked.error" :retry="asked.reload" />
    <TimeChart
      v-if="buckets.length"
      kind="bars"
      :label="t('alerts.histogram.title')"
      :series="series"
      :interval="histogram!.interval_ms"
      :height="110"
      data-test="histogram"
      @select="narrow"
    />
  </Panel>
</template>

<style scoped>
/* What follows it stays in place while this loads. */
.histogram {
  min-height: 200px;
}
</style>
