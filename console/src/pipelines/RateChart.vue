<!-- The throughput and the lag of the last hour, which the server retains. -->
<script setup lang="ts">
import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive } from '@/api/live';
import type { Point, Range } from '@/controls/chart/chart';
import TimeChart from '@/controls/chart/TimeChart.vue';
import Panel from '@/frame/components/Panel.vue';
import { formatDuration, formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';

const spanMsMin = 60_000;
const pauseMs = 4000;

const props = defineProps<{ id: string }>();
const live = useLive();
const asked = useAnswer(() => request('get', '/api/v1/pipelines/{id}/rates', { path: { id: props.id } }));
let askedAt = performance.now();
// Heartbeats count too: an idle pipeline has no updates.
watch(
  () => live.heardAt,
  () => {
    if (performance.now() - askedAt < pauseMs) return;
    askedAt = performance.now();
    void asked.reload();
  },
);

const periods = computed(() =>
  (asked.data?.points ?? []).map((point) => ({
    ...point,
    begin: Date.parse(point.from),
    end: Date.parse(point.until),
  })),
);
type Period = (typeof periods.value)[number];
const span = computed((): Range => {
  const end = Date.parse(asked.data!.time);
  return [Math.min(periods.value[0]?.begin ?? end, end - spanMsMin), end];
});

/** In steps, because a value stands for its whole period. */
const seriesOf = (name: string, valueOf: (period: Period) => number) => ({
  name,
  points: periods.value.flatMap((each) => [each.begin, each.end].map((time): Point => [time, valueOf(each)])),
});
const rates = computed(() =>
  (['events', 'results'] as const).map((name) =>
    seriesOf(t(`pipelines.numbers.${name}`), (each) => (1000 * each[name]) / Math.max(each.end - each.begin, 1)),
  ),
);
const lags = computed(() =>
  (['lag_ms', 'sink_lag_ms'] as const).map((name) => seriesOf(t(`pipelines.chart.${name}`), (each) => each[name])),
);
const perSecond = (rate: number) => `${formatNumber(rate, rate < 10 ? 2 : 0)}/s`;
</script>

<template>
  <div class="charts">
    <Panel :title="t('pipelines.chart.title')" :asked="asked">
      <TimeChart
        :label="t('pipelines.chart.title')"
        :series="rates"
        :span="span"
        :height="160"
        :format="perSecond"
        from-zero
        data-test="throughput"
      />
    </Panel>
    <Panel :title="t('pipelines.chart.lag')" :asked="asked">
      <TimeChart
        :label="t('pipelines.chart.lag')"
        :series="lags"
        :span="span"
        :height="160"
        :format="formatDuration"
        from-zero
        data-test="lag"
      />
    </Panel>
  </div>
</template>

<style scoped>
.charts {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 420px), 1fr));
  gap: 16px;
}
</style>
