<!-- Values over time, as lines or bars, with thresholds and marks. It needs the texts of `controls`. -->
<script setup lang="ts">
import { computed, ref } from 'vue';
import { formatNumber } from '@/frame/numbers';
import { useSize } from '@/frame/size';
import { t } from '@/frame/texts';
import { formatTime, fromWallClock, wallClock, zone } from '@/frame/time';
import { barPath, drawable, gapsOf, linePath, nearest, numberTicks, rangeOf, timeTicks } from './chart';
import type { Mark, Point, Range, Series, Threshold } from './chart';

const props = withDefaults(
  defineProps<{
    /** The accessible name. */ label: string;
    series: Series[];
    kind?: 'line' | 'bars';
    /** By default, that of the points and marks. */ span?: Range;
    thresholds?: Threshold[];
    marks?: Mark[];
    /** A shaded period. */ band?: Range;
    /** What the legend calls the marks and the band. */ marksLabel?: string;
    bandLabel?: string;
    /** The width of a bar. By default, the least distance between two points. */ interval?: number;
    /** The axis of a line includes zero, as that of bars always does. */ fromZero?: boolean;
    height?: number;
    /** If false, x is a row number. */ hasTimes?: boolean;
    format?: (value: number) => string;
    /** Makes the bars selectable, by pointer and keyboard. */ onSelect?: (period: Range) => void;
  }>(),
  { kind: 'line', thresholds: () => [], marks: () => [], height: 280, hasTimes: true },
);
const frame = ref<HTMLElement>();
const size = useSize(frame);
const top = 10;
const bottom = computed(() => props.height - 26);
const colors = ['rgb(var(--v-theme-primary))', '#1b9e8a', '#9a6bd6', '#7d8796', '#6f9a1c', '#2b9fd4'];
const colorOf = (index: number) => colors[index % colors.length];
const shortened = (text: string) => (text.length > 60 ? `${text.slice(0, 60)}…` : text);
const written = (value: number, digits: number) =>
  props.format?.(value) ?? formatNumber(Number.isInteger(value) ? value : Number(value.toPrecision(digits)), 20);

const isBars = computed(() => props.kind === 'bars');
const sorted = computed(() => props.series.map(({ points }) => drawable(points)));
const barWidth = computed(() =>
  isBars.value ? (props.interval ?? rangeOf(sorted.value.map((points) => gapsOf(points)[0]))?.[0] ?? 1) : 0,
);
const period = computed((): Range => {
  const ends = sorted.value.flatMap((points) =>
    points.length ? [points[0][0], points.at(-1)![0] + barWidth.value] : [],
  );
  const [first, last] = props.span ?? rangeOf(ends.concat(props.marks.map(({ time }) => time))) ?? [0, 0];
  return first < last ? [first, last] : [first - 1, first + 1];
});
const isVisible = (time: number) => time >= period.value[0] && time <= period.value[1];
const shown = computed(() => {
  const [first, last] = [period.value[0] - barWidth.value, period.value[1]];
  return sorted.value.map((points) => points.filter(([x]) => x <= last && (isBars.value ? x > first : x >= first)));
});
const shownMarks = computed(() => props.marks.filter(({ time }) => isVisible(time)));

const extent = computed((): Range => {
  const hasZero = isBars.value || props.fromZero;
  const [low, high] = rangeOf([
    ...shown.value.flatMap((points) => rangeOf(points.map(([, value]) => value)) ?? []),
    ...(rangeOf(shownMarks.value.map(({ value }) => value ?? NaN)) ?? []),
    ...props.thresholds.map(({ value }) => value),
    hasZero ? 0 : NaN,
  ]) ?? [0, 0];
  if (hasZero) return [low * 1.1, (high || (low ? 0 : 1)) * 1.1];
  // A margin that is lost in rounding would leave the axis without a length.
  const margin = Math.max((high - low || Math.abs(high) || 1) * 0.07, Math.abs(high) * 1e-12);
  return [low - margin, high + margin];
});
const valueTicks = computed(() => {
  const isWhole = isBars.value && shown.value.every((points) => points.every(([, value]) => Number.isInteger(value)));
  const ticks = numberTicks(extent.value, Math.max((bottom.value - top) / 35, 3), isWhole ? 1 : 0);
  return ticks.map((at) => ({ at, label: written(at, 14) }));
});
const left = computed(() => 12 + 7 * Math.min(Math.max(1, ...valueTicks.value.map(({ label }) => label.length)), 14));
const right = computed(() => size.width - 8);
const x = computed(() => {
  const [[first, last], from, to] = [period.value, left.value, right.value];
  return (time: number) => from + Math.min(Math.max((time - first) / (last - first), 0), 1) * (to - from);
});
const y = computed(() => {
  const [[low, high], base] = [extent.value, bottom.value];
  return (value: number) => base - ((value - low) / (high - low)) * (base - top);
});

const periodTicks = computed(() => {
  const count = Math.max((right.value - left.value) / 80, 2);
  if (!props.hasTimes) return numberTicks(period.value, count, 1).map((at) => ({ at, label: formatNumber(at) }));
  const onWall = period.value.map((time) => Date.parse(`${wallClock(time)}Z`)) as Range;
  return timeTicks(onWall, count).map(({ at, label }) => ({
    at: Date.parse(fromWallClock(new Date(at).toISOString().slice(0, -1))),
    label,
  }));
});

function pathOf(points: Point[]): string {
  const [toX, toY] = [x.value, y.value];
  const pixels = points.map(([time, value]): Point => [toX(time), toY(value)]);
  if (isBars.value) return barPath(pixels, toX(period.value[0] + barWidth.value) - left.value, toY(0), right.value);
  // An outage is a break in the line.
  const gaps = gapsOf(pixels);
  return linePath(pixels, Math.max(10 * (gaps[Math.floor((gaps.length - 1) * 0.95)] ?? 0), 8));
}
const paths = computed(() => shown.value.map(pathOf));
const boxOf = ([from, to]: Range) =>
  `M${x.value(from)} ${top}H${Math.max(x.value(to), x.value(from) + 0.1)}V${bottom.value}H${x.value(from)}Z`;

/** Marks that would cover each other are drawn once. */
const dots = computed(() => {
  const all = shownMarks.value.map(({ time, value, label }) => ({
    cx: x.value(time),
    cy: Number.isFinite(value) ? y.value(value!) : top,
    hasValue: Number.isFinite(value),
    label,
  }));
  return new Map(all.map((dot) => [`${Math.round(dot.cx / 4)} ${Math.round(dot.cy / 4)}`, dot]));
});

/** The time that the pointer or the keyboard is at, and the nearest point of any series. */
const aim = ref<number>();
const cursor = computed(() => {
  const target = aim.value;
  if (target === undefined) return undefined;
  const near = shown.value.flatMap((points, index) =>
    points.length ? [{ name: props.series[index].name, point: points[nearest(points, target)] }] : [],
  );
  const [time] = near.map(({ point }) => point[0]).sort((a, b) => Math.abs(a - target) - Math.abs(b - target));
  if (time === undefined) return undefined;
  const place = props.hasTimes ? formatTime(time) : `${t('controls.chart.row')} ${formatNumber(time)}`;
  const values = near
    .filter(({ point }) => point[0] === time)
    .map(({ name, point }) => `${shortened(name)}: ${written(point[1], 6)}`);
  return { period: [time, time + barWidth.value] as Range, text: [place, ...values].join(' · ') };
});
function pointAt({ clientX }: MouseEvent): void {
  const share = (clientX - frame.value!.getBoundingClientRect().left - left.value) / (right.value - left.value);
  aim.value = period.value[0] + share * (period.value[1] - period.value[0]) - barWidth.value / 2;
}
function step(by: number): void {
  const [points = []] = shown.value;
  const index = aim.value === undefined ? points.length - 1 : nearest(points, aim.value) + by;
  aim.value = points[index]?.[0] ?? aim.value;
}
function select(event: MouseEvent): void {
  // A tap has no movement before it, and a key has no position.
  if (event.detail) pointAt(event);
  if (cursor.value) props.onSelect?.(cursor.value.period);
}
</script>

<template>
  <figure ref="frame" @pointermove="pointAt" @pointerleave="aim = undefined">
    <svg width="100%" :height="height" role="img" :aria-label="label">
      <template v-if="size.width">
        <path v-if="band" class="band" :d="boxOf(band)" />
        <g v-for="{ at, label } in valueTicks" :key="at">
          <path class="grid" :d="`M${left} ${y(at)}H${right}`" />
          <text :x="left - 8" :y="y(at) + 4" text-anchor="end">{{ label }}</text>
        </g>
        <g v-for="({ at, label }, index) in periodTicks" :key="index">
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
        <path v-if="cursor" class="cursor" :d="boxOf(cursor.period)" />
        <path
          v-for="(d, index) in paths"
          :key="index"
          :class="kind"
          :d="d"
          :style="{ color: colorOf(index) }"
          data-test="series"
        />
        <path
          v-for="({ value }, index) in thresholds"
          :key="index"
          class="limit"
          :d="`M${left} ${y(value)}H${right}`"
          data-test="threshold"
        />
        <g v-for="[place, { cx, cy, hasValue, label }] in dots" :key="place" class="mark" data-test="mark">
          <title>{{ label }}</title>
          <path v-if="dots.size < 100" :d="`M${cx} ${top}V${bottom}`" />
          <circle v-if="hasValue" :cx="cx" :cy="cy" r="5" />
          <!-- A dot at the top would be read as a value. -->
          <polygon v-else :points="`${cx - 6},${cy - 9} ${cx + 6},${cy - 9} ${cx},${cy + 1}`" />
        </g>
      </template>
    </svg>
    <button
      v-if="onSelect"
      type="button"
      class="picker"
      :style="{ height: `${height}px` }"
      :aria-label="t('controls.chart.select')"
      data-test="select-bar"
      @focus="step(0)"
      @blur="aim = undefined"
      @keydown.left.prevent="step(-1)"
      @keydown.right.prevent="step(1)"
      @click="select"
    />
    <div :aria-live="onSelect ? 'polite' : undefined">
      <div
        v-if="cursor"
        class="readout"
        :style="x(cursor.period[0]) > size.width / 2 ? { left: `${left}px` } : { right: '8px' }"
      >
        {{ cursor.text }}
      </div>
    </div>
    <figcaption class="row muted">
      <span v-for="({ name }, index) in series" :key="index"
        ><i :style="{ color: colorOf(index) }" />{{ shortened(name) }}</span
      >
      <span v-for="({ label }, index) in thresholds" :key="index"><i class="dashed text-warning" />{{ label }}</span>
      <span v-if="marksLabel"><i class="dot text-error" />{{ marksLabel }}</span>
      <span v-if="band && bandLabel"><i class="shade" />{{ bandLabel }}</span>
      <span class="ml-auto">{{ hasTimes ? zone() : t('controls.chart.row') }}</span>
    </figcaption>
  </figure>
</template>

<style scoped>
figure {
  position: relative;
}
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
.band,
.cursor {
  fill: rgba(var(--v-theme-on-surface), 0.08);
}
.cursor {
  stroke: var(--muted);
  stroke-opacity: 0.5;
}
.picker {
  position: absolute;
  top: 0;
  width: 100%;
  cursor: pointer;
}
.readout {
  position: absolute;
  top: 0;
  max-width: 70%;
  padding: 2px 8px;
  border: 1px solid var(--line);
  border-radius: 6px;
  background: rgb(var(--v-theme-surface));
  font-size: 0.82rem;
  overflow-wrap: anywhere;
  pointer-events: none;
}
.limit {
  stroke: rgb(var(--v-theme-warning));
  stroke-width: 1.5;
  stroke-dasharray: 6 4;
}
.mark path {
  stroke: rgba(var(--v-theme-error), 0.25);
}
.mark circle,
.mark polygon {
  fill: rgb(var(--v-theme-error));
  stroke: rgb(var(--v-theme-surface));
  stroke-width: 1.5;
}
figcaption {
  gap: 2px 16px;
  font-size: 0.82rem;
  overflow-wrap: anywhere;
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
.shade {
  border-top: 12px solid rgba(var(--v-theme-on-surface), 0.16);
}
.dot {
  width: 0;
  border: 5px solid;
  border-radius: 50%;
}
</style>
