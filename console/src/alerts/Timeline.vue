<!-- A match along its time: a lane for each step. The list of steps says the same in words. -->
<script setup lang="ts">
import { computed, ref, useId } from 'vue';
import { formatDuration } from '@/frame/numbers';
import { useSize } from '@/frame/size';
import { t } from '@/frame/texts';
import type { Course, TakenEvent } from './lanes';

const props = defineProps<{ course: Course }>();
const emit = defineEmits<{ choose: [number: number] }>();

const laneHeight = 48;
const headHeight = 24;
const axisHeight = 26;
const margin = 26;
/** Room for an absence before the first event. */
const lookBackWidth = 56;
/** Events that are closer share a mark. */
const markWidth = 24;
/** A limit that is further away than so many times the match is not drawn to scale: it would crush the events. */
const limitRatioMax = 6;

const chart = ref<HTMLElement>();
const size = useSize(chart);
const hatch = useId();

const bottom = computed(() => headHeight + props.course.lanes.length * laneHeight);
const drawsLimit = computed(() => {
  const { limitMs, endMs } = props.course;
  return limitMs !== undefined && (endMs === 0 || limitMs <= endMs * limitRatioMax);
});
const spanMs = computed(() => Math.max(props.course.endMs, drawsLimit.value ? props.course.limitMs! : 0));
const left = computed(
  () => margin + (props.course.lanes.some(({ absence }) => absence && absence.from === undefined) ? lookBackWidth : 0),
);
const x = (ms: number) => left.value + (spanMs.value > 0 ? ms / spanMs.value : 0) * (size.width - left.value - margin);
const y = (lane: number) => headHeight + (lane + 0.5) * laneHeight;

const ticks = computed(() => {
  const steps = [
    1,
    2,
    5,
    10,
    20,
    50,
    100,
    200,
    500,
    ...[1, 2, 5, 10, 15, 30].flatMap((n) => [n * 1000, n * 60_000]),
    ...[1, 2, 3, 6, 12].map((n) => n * 3_600_000),
  ];
  const least = spanMs.value / Math.max(1, Math.floor((size.width - left.value - margin) / 84));
  const step = steps.sort((a, b) => a - b).find((each) => each >= least) ?? Math.ceil(least / 86_400_000) * 86_400_000;
  return Array.from({ length: Math.floor(spanMs.value / step) + 1 }, (_none, index) => index * step);
});

const marks = computed(() =>
  props.course.lanes.flatMap(({ events }, lane) => {
    const groups: TakenEvent[][] = [];
    for (const event of events) {
      const group = groups.at(-1);
      if (group && x(event.ms) - x(group.at(-1)!.ms) < markWidth) group.push(event);
      else groups.push([event]);
    }
    return groups.map((group) => {
      const label = group.length === 1 ? `${group[0].number}` : `${group[0].number}–${group.at(-1)!.number}`;
      const [from, until] = [x(group[0].ms), x(group.at(-1)!.ms)];
      const width = Math.max(until - from + 22, 7 * label.length + 10);
      return { number: group[0].number, label, from, until, middle: (from + until) / 2, y: y(lane), width };
    });
  }),
);
const thread = computed(() =>
  [...marks.value]
    .sort((a, b) => a.number - b.number)
    .map((mark) => `${mark.from},${mark.y} ${mark.until},${mark.y}`)
    .join(' '),
);
const bands = computed(() =>
  props.course.lanes.flatMap(({ absence }, lane) => {
    if (!absence) return [];
    const from = absence.from === undefined ? 0 : x(absence.from);
    return [{ lane, x: from, width: Math.max(4, x(absence.until) - from) }];
  }),
);
const summary = computed(() =>
  t('alerts.timeline.summary', {
    count: props.course.lanes.flatMap(({ events }) => events).length,
    duration: formatDuration(props.course.endMs),
  }),
);
</script>

<template>
  <div class="timeline" data-test="timeline">
    <div :style="{ paddingTop: `${headHeight}px` }" aria-hidden="true">
      <div v-for="({ step }, lane) in course.lanes" :key="lane" class="name" :style="{ height: `${laneHeight}px` }">
        <b>{{ step.absent ? `NOT ${step.event_type}` : step.event_type }}</b>
        <span v-if="step.name !== step.event_type" class="muted mono">{{ step.name }}</span>
      </div>
    </div>
    <div ref="chart" class="chart" :style="{ height: `${bottom + axisHeight}px` }">
      <svg v-if="size.width" :width="size.width" :height="bottom + axisHeight" role="img" :aria-label="summary">
        <pattern :id="hatch" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect width="2" height="7" class="hatch" />
        </pattern>
        <rect
          v-for="(_lane, lane) in course.lanes"
          :key="lane"
          class="lane"
          :y="y(lane) - 20"
          :width="size.width"
          height="40"
          rx="6"
        />
        <g v-for="ms in ticks" :key="ms">
          <line class="tick" :x1="x(ms)" :x2="x(ms)" :y1="headHeight" :y2="bottom + 4" />
          <text class="time" :x="x(ms)" :y="bottom + 19" :text-anchor="x(ms) > size.width - 44 ? 'end' : 'middle'">
            {{ (ms ? '+' : '') + formatDuration(ms) }}
          </text>
        </g>
        <rect
          v-for="band in bands"
          :key="band.lane"
          class="absence"
          :x="band.x"
          :y="y(band.lane) - 11"
          :width="band.width"
          height="22"
          rx="3"
          :fill="`url(#${hatch})`"
          data-test="absence"
        />
        <g v-if="course.limitMs !== undefined" class="limit" data-test="limit">
          <line v-if="drawsLimit" :x1="x(course.limitMs)" :x2="x(course.limitMs)" :y1="headHeight - 6" :y2="bottom" />
          <text :x="drawsLimit ? x(course.limitMs) + 4 : size.width" y="12" text-anchor="end">
            {{ t('alerts.timeline.limit', { duration: formatDuration(course.limitMs) }) + (drawsLimit ? '' : ' →') }}
          </text>
        </g>
        <polyline class="thread" :points="thread" />
        <g v-for="mark in marks" :key="mark.number" class="mark" data-test="mark" @click="emit('choose', mark.number)">
          <rect :x="mark.middle - mark.width / 2" :y="mark.y - 11" :width="mark.width" height="22" rx="11" />
          <text :x="mark.middle" :y="mark.y + 4" text-anchor="middle">{{ mark.label }}</text>
        </g>
      </svg>
    </div>
  </div>
</template>

<style scoped>
.timeline {
  display: grid;
  grid-template-columns: fit-content(33%) minmax(0, 1fr);
  gap: 12px;
}
.timeline > div {
  min-width: 0;
}
.name {
  display: grid;
  align-content: center;
  font-size: 0.875rem;
  line-height: 1.3;
}
.name > * {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
b {
  font-weight: 600;
}
.chart {
  position: relative;
}
svg {
  position: absolute;
  overflow: visible;
  font-size: 12px;
}
.lane {
  fill: rgb(var(--v-theme-surface-light));
}
.tick {
  stroke: var(--line);
}
.time {
  fill: var(--muted);
}
.hatch {
  fill: rgba(var(--v-theme-warning), 0.55);
}
.absence {
  stroke: rgb(var(--v-theme-warning));
}
.limit line {
  stroke: rgb(var(--v-theme-error));
  stroke-width: 1.5;
  stroke-dasharray: 4 3;
}
.limit text {
  fill: rgb(var(--v-theme-error));
  font-weight: 600;
}
.thread {
  fill: none;
  stroke: rgba(var(--v-theme-primary), 0.55);
  stroke-width: 1.5;
}
.mark {
  cursor: pointer;
  font-weight: 600;
}
.mark rect {
  fill: rgb(var(--v-theme-primary));
}
.mark text {
  fill: rgb(var(--v-theme-on-primary));
}
</style>
