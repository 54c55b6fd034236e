<!-- The examined column over time, or else the number of rows, with the thresholds and a mark for each alert. -->
<script setup lang="ts">
import { computed, ref } from 'vue';
import { durationAtLeast, histogram, type Mark, type Point, type Range, type Series } from '@/controls/chart/chart';
import TimeChart from '@/controls/chart/TimeChart.vue';
import { formatDuration } from '@/frame/numbers';
import { useSize } from '@/frame/size';
import { t } from '@/frame/texts';
import { fieldOf, type Dataset } from '../data/dataset';
import { keyId, keyLabel } from '../data/keys';
import { formatValue, shortened } from '../format';
import { limitsOf } from './limits';
import { questions, rowsOf, tableOf, type Settings } from './questions';

const props = defineProps<{
  data: Dataset;
  settings: Settings;
  marks: Mark[];
  /** The time to zoom in on. */ focus?: number;
}>();
const frame = ref<HTMLElement>();
const size = useSize(frame);
const linesMax = 6;

const isMeasure = computed(() => questions[props.settings.question].field === 'measure');
const partitions = computed(() => rowsOf(props.data, props.settings));

const span = computed((): Range => {
  const {
    focus,
    data: { times },
  } = props;
  const row = times.findLastIndex((time) => time <= (focus ?? 0));
  const reach = focus === undefined ? Infinity : Math.min(150, Math.ceil(times.length / 8));
  return [times[Math.max(row - reach, 0)], times[Math.min(row + reach, times.length - 1)]];
});
const interval = computed(() => {
  const rough = (span.value[1] - span.value[0]) / Math.max(size.width / 6, 20);
  return props.data.hasTimes ? durationAtLeast(rough) : Math.max(Math.ceil(rough), 1);
});

const series = computed((): Series[] => {
  const { data, settings } = props;
  const all = () => partitions.value.flatMap(({ rows }) => rows);
  if (!isMeasure.value) {
    const name = data.hasTimes
      ? t('start.trial.rowsPer', { duration: formatDuration(interval.value) })
      : t('start.trial.rows');
    const times = all().map((row) => data.times[row]);
    return [{ name, points: histogram(times, interval.value) }];
  }
  const values = fieldOf(data, settings.field)!.values as number[];
  const line = (name: string, rows: number[]) => ({
    name,
    points: rows.map((row): Point => [data.times[row], values[row]]),
  });
  return settings.key.length && partitions.value.length <= linesMax
    ? partitions.value.map(({ values: key, rows }) => line(keyLabel(key), rows))
    : [line(settings.field, all())];
});

/** A line for each distinct limit, unless there are too many to tell apart. */
const thresholds = computed(() => {
  const { settings } = props;
  if (!isMeasure.value || settings.question === 'jump') return [];
  const table = tableOf(settings);
  if (!table) return [{ value: settings.limit, label: t('start.question.limit') }];
  const limits = limitsOf(table);
  const limitOf = partitions.value.map(({ values }) => limits.get(keyId(values)));
  const distinct = [...new Set(limitOf)].filter((limit) => limit !== undefined);
  return (distinct.length <= linesMax ? distinct : []).map((value) => {
    const keys = partitions.value.filter((_, index) => limitOf[index] === value).map(({ values }) => keyLabel(values));
    return { value, label: t('start.limits.line', { limit: formatValue(value), keys: shortened(keys.join(', ')) }) };
  });
});

const placedMarks = computed(() =>
  isMeasure.value ? props.marks : props.marks.map((mark) => ({ ...mark, value: undefined })),
);
</script>

<template>
  <div ref="frame">
    <TimeChart
      :label="t('start.trial.chart', { count: marks.length })"
      :series="series"
      :kind="isMeasure ? 'line' : 'bars'"
      :span="span"
      :interval="interval"
      :thresholds="thresholds"
      :marks="placedMarks"
      :marks-label="t('start.trial.alert')"
      :has-times="data.hasTimes"
    />
  </div>
</template>
