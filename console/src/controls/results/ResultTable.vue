<!-- The results of one stream, with sorting, a chart and an export. It needs the texts of `controls`. -->
<script setup lang="ts">
import { mdiChartLine } from '@mdi/js';
import { computed, defineAsyncComponent, ref } from 'vue';
import { t } from '@/frame/texts';
import { exactValue } from '@/frame/values';
import ExportButton from '../ExportButton.vue';
import { columnsOf, type Result } from './columns';
import ResultGrid, { type Order } from './ResultGrid.vue';
import { sortedRows } from './sorting';

const ResultChart = defineAsyncComponent(() => import('./ResultChart.vue'));

/** `partial`: there are more results than `rows`. */
const props = defineProps<{ name: string; rows: readonly Result[]; partial?: boolean }>();
const columns = computed(() => columnsOf(props.rows, t('controls.export.columns.time')));
const numeric = computed(() => columns.value.filter(({ kind }) => kind === 'number' || kind === 'duration'));
const showsChart = ref(false);

const order = ref<Order>();
const sorted = computed(() => {
  const column = columns.value.find(({ id }) => id === order.value?.id);
  return column ? sortedRows(props.rows, column, order.value!.direction === 'descending') : props.rows;
});
const exported = computed(() =>
  columns.value.map(({ id, title, value, type }) => ({
    name: id,
    title,
    value: (row: Result) => exactValue(value(row) ?? '', type(row), ''),
  })),
);
</script>

<template>
  <div class="stack results" data-test="result-table">
    <div class="row">
      <p class="name">
        <strong>{{ name }}</strong>
        <span class="muted ml-2">{{ t('controls.results.rows', { count: rows.length }) }}</span>
      </p>
      <div class="row">
        <v-btn
          v-if="numeric.length"
          :variant="showsChart ? 'tonal' : 'text'"
          size="small"
          :prepend-icon="mdiChartLine"
          :aria-expanded="showsChart"
          @click="showsChart = !showsChart"
        >
          {{ t('controls.results.chart') }}
        </v-btn>
        <ExportButton :name="name" :columns="exported" :rows="sorted" :partial="partial" />
      </div>
    </div>
    <ResultChart v-if="showsChart && numeric.length" :rows="rows" :columns="columns" :numeric="numeric" />
    <ResultGrid v-model:order="order" :label="name" :columns="columns" :rows="sorted" />
  </div>
</template>

<style scoped>
.results {
  gap: 6px;
}
.name {
  flex: 1 1 auto;
  overflow-wrap: anywhere;
}
</style>
