<!-- The examined column over time, or else the number of rows, with the threshold and a mark for each alert. -->
<script setup lang="ts">
import { computed, ref } from 'vue';
import { formatDuration, formatNumber } from '@/frame/numbers';
import { useSize } from '@/frame/size';
import { t } from '@/frame/texts';
import { fromWallClock, wallClock, zone } from '@/frame/time';
import { fieldOf, largest, smallest, type Dataset } from '../data/dataset';
import { shortened } from '../format';
import { histogram, linePath, numberTicks, timeTicks, type Mark, type Point, type Range } from './chart';
import { questions, rowsOf, type Settings } from './questions';
import { durationAtLeast, quantile } from './thresholds';

const props = defineProps<{
  data: Dataset;
  settings: Settings;
  marks: Mark[];
  /** The time to zoom in on. */ focus?: number;
}>();
const frame = ref<HTMLElement>();
const size = useSize(frame);
const [height, top, bottom] = [280, 10, 254];
const colors = ['rgb(var(--v-theme-primary))', '#1b9e8a', '#9a6bd6', '#7d8796', '#6f9a1c', '#2b9fd4'];

const isMeasure = computed(() => questions[props.settings.question].field === 'measure');
const limit = computed(() =>
  isMeasure.value && props.settings.question !== 'jump' ? props.settings.limit : undefined,
);

const span = computed((): Range => {
  const {
    focus,
    data: { times },
  } = props;
  const row = times.findLastIndex((time) => time <= (focus ?? 0));
  const reach = focus === undefined ? Infinity : Math.min(150, Math.ceil(times.length / 8));
  const [first, last] = [times[Math.max(row - reach, 0)], times[Math.min(row + reach, times.length - 1)]];
  return first < last ? [first, last] : [first - 1, last + 1];
});
const isVisible = (time: number) => time >= span.value[0] && time <= span.value[1];
const interval = computed(() => {
  const rough = (span.value[1] - span.value[0]) / Math.max(size.width / 6, 20);
  return props.data.hasTimes ? durationAtLeast(rough) : Math.ceil(rough);
});

const series = computed(() => {
  const { data, settings } = props;
  const partitions = [...rowsOf(data, settings)];
  const all = () => partitions.flatMap(([, rows]) => rows).sort((one, other) => one - other);
  if (!isMeasure.value) {
    const name = data.hasTimes
      ? t('start.trial.rowsPer', { duration: formatDuration(interval.value) })
      : t('start.trial.rows');
    return [
      {
        name,
        points: histogram(
          all()
            .map((row) => data.times[row])
            .filter(isVisible),
          interval.value,
        ),
      },
    ];
  }
  const values = fieldOf(data, settings.field)!.values as number[];
  const lines: typeof partitions =
    settings.key && partitions.length <= colors.length ? partitions : [[settings.field, all()]];
  return lines.map(([name, rows]) => ({
    name,
    points: rows.filter((row) => isVisible(data.times[row])).map((row): Point => [data.times[row], values[row]]),
  }));
});

const extent = computed((): Range => {
  const values = series.value.flatMap(({ points }) => points.map(([, value]) => value)).concat(limit.value ?? []);
  if (!isMeasure.value || !values.length) return [0, Math.max(largest(values), 1) * 1.15];
  const [low, high] = [smallest(values), largest(values)];
  const margin = (high - low || Math.abs(high) || 1) * 0.07;
  return [low - margin, high + margin];
});
const valueTicks = computed(() =>
  numberTicks(extent.value, 7, isMeasure.value ? 0 : 1).map((at) => ({
    at,
    label: formatNumber(Number(at.toPrecision(14)), 20),
  })),
);
const left = computed(() => 12 + 7 * Math.min(largest([1, ...valueTicks.value.map(({ label }) => label.length)]), 14));
const right = computed(() => size.width - 8);
const x = computed(() => {
  const [[first, last], from, to] = [span.value, left.value, right.value];
  return (time: number) => from + Math.min(Math.max((time - first) / (last - first), 0), 1) * (to - from);
});
const y = computed(() => {
  const [low, high] = extent.value;
  return (value: number) => bottom - ((value - low) / (high - low)) * (bottom - top);
});

const spanTicks = computed(() => {
  const count = Math.max((right.value - left.value) / 80, 2);
  if (!props.data.hasTimes) return numberTicks(span.value, count, 1).map((at) => ({ at, label: formatNumber(at) }));
  const onWall = span.value.map((time) => Date.parse(`${wallClock(time)}Z`)) as Range;
  return timeTicks(onWall, count).map(({ at, label }) => ({
    at: Date.parse(fromWallClock(new Date(at).toISOString().slice(0, -1))),
    label,
  }));
});

function pathOf(points: Point[]): string {
  const pixels = points.map(([time, value]): Point => [x.value(time), y.value(value)]);
  if (!isMeasure.value) {
    const end = (index: number) => Math.max(x.value(points[index][0] + interval.value) - 1, pixels[index][0] + 1);
    return pixels.map(([from, level], index) => `M${from} ${bottom}V${level}H${end(index)}V${bottom}Z`).join('');
  }
  // An outage is a break in the line.
  const usualGap = quantile(
    pixels.slice(1).map(([at], index) => at - pixels[index][0]),
    0.95,
  );
  return linePath(pixels, Math.max(10 * usualGap, 8));
}
const paths = computed(() => series.value.map(({ points }) => pathOf(points)));

/** Marks that would cover each other are drawn once. */
const dots = computed(() => {
  const all = props.marks
    .filter(({ time }) => isVisible(time))
    .map(({ time, value, message }) => {
      const level = isMeasure.value && typeof value === 'number' ? value : limit.value;
      return { cx: x.value(time), cy: level === undefined ? top : y.value(level), message };
    });
  return new Map(all.map((dot) => [`${Math.round(dot.cx / 4)} ${Math.round(dot.cy / 4)}`, dot]));
});
</script>

<template>
  <figure ref="frame">
    <svg width="100%" :height="height" role="img" :aria-label="t('start.trial.chart', { count: marks.length })">
      <template v-if="size.width">
        <g v-for="{ at, label } in valueTicks" :key="at">
          <path class="grid" :d="`M${left} ${y(at)}H${right}`" />
          <text :x="left - 8" :y="y(at) + 4" text-anchor="end">{{ label }}</text>
        </g>
        <g v-for="({ at, label }, index) in spanTicks" :key="index">
          <path class="grid" :d="`M${x(at)} ${top}V${bottom + 5}`" />
          <text
            v-if="x(at) + 3.5 * label.length < size.width"
            :x="Math.max(x(at), 3.5 * label.length)"
            :y="bottom + 19"
            text-anchor="middle"
          >
            {{ label }}
          </text>
        </g>
        <path
          v-for="(d, index) in paths"
          :key="index"
          :class="isMeasure ? 'line' : 'bars'"
          :d="d"
          :style="{ color: colors[index] }"
        />
        <path v-if="limit !== undefined" class="limit" :d="`M${left} ${y(limit)}H${right}`" />
        <g v-for="[place, { cx, cy, message }] in dots" :key="place" class="alert" data-test="mark">
          <title>{{ message }}</title>
          <path v-if="dots.size < 100" :d="`M${cx} ${top}V${bottom}`" />
          <circle :cx="cx" :cy="cy" r="5" />
        </g>
      </template>
    </svg>
    <figcaption class="row muted">
      <span v-for="({ name }, index) in series" :key="name"
        ><i :style="{ color: colors[index] }" />{{ shortened(name) }}</span
      >
      <span v-if="limit !== undefined"><i class="dashed text-warning" />{{ t('start.question.limit') }}</span>
      <span><i class="dot text-error" />{{ t('start.trial.alert') }}</span>
      <span class="ml-auto">{{ data.hasTimes ? zone() : t('start.trial.row') }}</span>
    </figcaption>
  </figure>
</template>

<style scoped>
svg {
  display: block;
}
text {
  fill: var(--muted);
  font-size: 11.5px;
}
.grid {
  stroke: var(--line);
  stroke-opacity: 0.6;
  shape-rendering: crispEdges;
}
.line {
  fill: none;
  stroke: currentColor;
  stroke-width: 1.3;
  stroke-linecap: round;
  stroke-linejoin: round;
}
.bars {
  fill: currentColor;
  opacity: 0.6;
}
.limit {
  stroke: rgb(var(--v-theme-warning));
  stroke-width: 1.5;
  stroke-dasharray: 6 4;
}
.alert path {
  stroke: rgba(var(--v-theme-error), 0.25);
}
.alert circle {
  fill: rgb(var(--v-theme-error));
  stroke: rgb(var(--v-theme-surface));
  stroke-width: 1.5;
}
figcaption {
  gap: 2px 16px;
  font-size: 0.82rem;
}
i {
  display: inline-block;
  width: 16px;
  margin-right: 6px;
  border-top: 3px solid;
  vertical-align: middle;
}
.dashed {
  border-top: 2px dashed;
}
.dot {
  width: 0;
  border: 5px solid;
  border-radius: 50%;
}
</style>
