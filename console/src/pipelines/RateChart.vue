<!-- Events and results in a second, since the page was opened: the server keeps no history of them. -->
<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import { formatRate } from './rates';

const spanMsMin = 60_000;
const spanMsMax = 10 * 60_000;
const lines = ['events', 'results'] as const;

const props = defineProps<{
  time: string | null | undefined;
  events: number | undefined;
  results: number | undefined;
}>();
const points = shallowRef<{ beginMs: number; ms: number; events: number; results: number }[]>([]);
watch(
  () => props.time,
  (time, before) => {
    const { events, results } = props;
    if (!time || !before || events === undefined || results === undefined) return;
    const ms = Date.parse(time);
    const beginMs = Math.max(Date.parse(before), ms - spanMsMax);
    points.value = [
      ...points.value.filter((point) => point.beginMs >= ms - spanMsMax),
      { beginMs, ms, events, results },
    ];
  },
);

const end = computed(() => points.value.at(-1)?.ms ?? 0);
const begin = computed(() => Math.min(points.value[0]?.beginMs ?? 0, end.value - spanMsMin));
/** 1, 2 or 5 times a power of ten. */
const top = computed(() => {
  const most = Math.max(1, ...points.value.flatMap(({ events, results }) => [events, results]));
  const power = 10 ** Math.floor(Math.log10(most));
  return [1, 2, 5, 10].find((factor) => factor * power >= most)! * power;
});

/** In steps: a rate is the mean since the point before. */
function pathOf(line: (typeof lines)[number]): string {
  const xOf = (ms: number) => (100 * (ms - begin.value)) / (end.value - begin.value);
  const steps = points.value.map((point, index) => {
    const y = 100 - (100 * point[line]) / top.value;
    return `${index === 0 ? `M${xOf(point.beginMs)} ` : 'V'}${y}H${xOf(point.ms)}`;
  });
  return steps.join('');
}
</script>

<template>
  <div class="chart">
    <div class="row legend">
      <span v-for="line in lines" :key="line" :class="line">
        <svg width="20" height="8" aria-hidden="true"><path d="M0 4H20" /></svg>
        {{ t(`pipelines.numbers.${line}`) }} {{ formatRate(props[line]) }}
      </span>
      <span class="muted">{{ t('pipelines.chart.since') }}</span>
    </div>
    <div class="axis muted flex-column text-right">
      <span>{{ formatRate(top) }}</span> <span>0</span>
    </div>
    <svg
      class="plot"
      viewBox="0 0 100 100"
      preserveAspectRatio="none"
      role="img"
      :aria-label="t('pipelines.chart.title')"
    >
      <path v-for="line in lines" :key="line" :class="line" :d="pathOf(line)" />
    </svg>
    <div v-if="points.length" class="axis times muted">
      <span>{{ formatTime(begin) }}</span> <span>{{ formatTime(end) }}</span>
    </div>
  </div>
</template>

<style scoped>
.chart {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 6px 8px;
}
.legend {
  grid-column: 1 / 3;
  column-gap: 20px;
  font-variant-numeric: tabular-nums;
}
.axis {
  display: flex;
  justify-content: space-between;
  font-size: 0.75rem;
}
.times {
  grid-column: 2;
}
.plot {
  width: 100%;
  height: 110px;
  overflow: visible;
  border-block: 1px solid var(--line);
}
path {
  fill: none;
  stroke-width: 2;
  vector-effect: non-scaling-stroke;
}
.events {
  stroke: rgb(var(--v-theme-primary));
}
.results {
  stroke: rgb(var(--v-theme-success));
  stroke-dasharray: 4 3;
}
</style>
