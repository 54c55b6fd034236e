<!-- A numeric column over time, optionally with one line for each value of another column. -->
<script setup lang="ts">
import { computed, ref } from 'vue';
import Choice from '@/frame/components/Choice.vue';
import { formatDuration } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { exactValue } from '@/frame/values';
import type { Point } from '../chart/chart';
import TimeChart from '../chart/TimeChart.vue';
import { cellText, digitsOf, groupsOf, type Result, type ResultColumn } from './columns';

const props = defineProps<{ rows: readonly Result[]; columns: ResultColumn[]; numeric: ResultColumn[] }>();
/** The chart has as many colors. */
const linesMax = 6;

const [valueId, keyId] = [ref(''), ref('')];
// Integers are often identifiers, so the default is a column with fractions.
const hasFractions = (column: ResultColumn) =>
  props.rows.slice(0, 100).some((row) => typeof column.value(row) === 'number' && !Number.isInteger(column.value(row)));
const value = computed(
  () => props.numeric.find(({ id }) => id === valueId.value) ?? props.numeric.find(hasFractions) ?? props.numeric[0],
);
const keys = computed(() => props.columns.filter((each) => each.kind !== 'time' && each !== value.value));
const key = computed(() => keys.value.find(({ id }) => id === keyId.value));
const itemsOf = (columns: ResultColumn[]) => columns.map(({ id, title }) => ({ value: id, title }));

const hasTimes = computed(() => props.rows.some(({ timestamp }) => timestamp !== props.rows[0].timestamp));
const groups = computed(() => {
  const [column, by] = [value.value, key.value];
  const points = props.rows.flatMap((row, index) => {
    const given = column.value(row);
    if (given === null || given === undefined) return [];
    const y = Number(digitsOf(given) ?? given) / (column.kind === 'duration' ? 1e6 : 1);
    return { row, point: [hasTimes.value ? Date.parse(row.timestamp) : index + 1, y] as Point };
  });
  return [...groupsOf(points, ({ row }) => (by ? exactValue(by.value(row)) : '')).values()];
});
const series = computed(() =>
  groups.value
    .toSorted((a, b) => b.length - a.length)
    .slice(0, linesMax)
    .map((members) => ({
      name: key.value ? cellText(key.value, members[0].row) || '–' : value.value.title,
      points: members.map(({ point }) => point),
    })),
);
/** A key with one result is a dot of this size. */
const strokeWidth = computed(() => {
  const most = series.value[0]?.points.length ?? 0;
  return most === 1 ? 7 : most < 50 ? 3 : 1.3;
});
</script>

<template>
  <div class="stack pt-2" data-test="result-chart">
    <div class="choices">
      <Choice
        :model-value="value.id"
        :label="t('controls.results.value')"
        :items="itemsOf(numeric)"
        @update:model-value="valueId = $event"
      />
      <Choice
        :model-value="key?.id ?? ''"
        :label="t('controls.results.split')"
        :items="[{ value: '', title: t('controls.results.noSplit') }, ...itemsOf(keys)]"
        @update:model-value="keyId = $event"
      />
    </div>
    <TimeChart
      :label="t('controls.results.chartOf', { name: value.title })"
      :series="series"
      :has-times="hasTimes"
      :format="value.kind === 'duration' ? formatDuration : undefined"
      :height="220"
      :style="{ '--stroke': strokeWidth }"
    />
    <p v-if="groups.length > linesMax" class="muted">
      {{ t('controls.results.someLines', { shown: linesMax, total: groups.length }) }}
    </p>
  </div>
</template>

<style scoped>
.stack :deep(path.line) {
  stroke-width: var(--stroke);
}
.choices {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 240px));
  gap: 8px;
}
</style>
