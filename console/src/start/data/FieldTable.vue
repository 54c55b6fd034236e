<!-- The columns of the file, with a choice of type for each. -->
<script setup lang="ts">
import { computed } from 'vue';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Badge from '@/frame/components/Badge.vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { formatValue, shortened } from '../format';
import { useGuide } from '../guide';
import { fieldsMax, largest, numbersOf, smallest, type Dataset, type Field, type FieldType } from './dataset';

defineProps<{ data: Dataset }>();
const guide = useGuide();

function valuesOf(field: Field): string {
  const numbers = field.type === 'float' ? numbersOf(field) : [];
  if (numbers.length)
    return t('start.data.range', { from: formatValue(smallest(numbers)), to: formatValue(largest(numbers)) });
  const shown = field.isTime ? 1 : 3;
  return [
    ...field.distinct.slice(0, shown).map((text) => shortened(text)),
    ...(field.distinct.length > shown ? ['…'] : []),
  ].join(' · ');
}

/** A single word such as "unavailable" makes a column text. */
function looksNumeric({ name, type, isTime, distinct }: Field): boolean {
  if (type !== 'str' || isTime || guide.types.has(name)) return false;
  // Only CSV and workbooks can have decimal commas.
  const number = guide.upload?.kind === 'other' ? /^-?(0|[1-9]\d*)(\.\d+)?$/ : /^-?(0|[1-9]\d*)([.,]\d+)?$/;
  return distinct.filter((text) => number.test(text)).length > distinct.length / 2;
}

const columns = computed((): Column<Field>[] => [
  { name: 'name', title: t('start.data.column') },
  { name: 'type', title: t('start.data.type') },
  { name: 'values', title: t('start.data.values'), value: valuesOf },
  { name: 'distinct', title: t('start.data.distinct'), kind: 'number', value: ({ distinct }) => distinct.length },
  { name: 'missing', title: t('start.data.missing'), kind: 'number' },
]);
const correct = ({ name }: Field, event: Event) =>
  guide.types.set(name, (event.target as HTMLSelectElement).value as FieldType);
</script>

<template>
  <DataTable name="columns" :columns="columns" :rows="data.fields" :key-of="({ name }) => name">
    <template #name="{ row }"
      ><code class="font-weight-bold">{{ row.name }}</code></template
    >
    <template #type="{ row }">
      <Badge v-if="row.isTime" tone="primary">{{ t('start.data.types.time') }}</Badge>
      <template v-else-if="row.type === 'bool' || row.path.length > 1">{{
        t(`start.data.types.${row.type}`)
      }}</template>
      <div v-else class="row">
        <select
          :value="row.type"
          :aria-label="t('start.data.typeOf', { name: row.name })"
          @change="correct(row, $event)"
        >
          <option v-for="type in ['float', 'str']" :key="type" :value="type">
            {{ t(`start.data.types.${type}`) }}
          </option>
        </select>
        <Badge v-if="looksNumeric(row)" tone="warning">{{ t('start.data.looksNumeric') }}</Badge>
      </div>
    </template>
    <template #values="{ row }">{{ valuesOf(row) }}</template>
    <template #distinct="{ row }">{{ formatNumber(row.distinct.length) }}</template>
    <template #missing="{ row }">{{ formatNumber(row.missing) }}</template>
  </DataTable>
  <p v-if="data.fields.length === fieldsMax" class="muted pa-4">
    {{ t('start.data.manyColumns', { count: fieldsMax }) }}
  </p>
</template>

<style scoped>
select {
  height: 30px;
  padding: 0 6px;
  border: 1px solid rgba(var(--v-theme-on-surface), 0.38);
  border-radius: 4px;
  appearance: auto;
  background: rgb(var(--v-theme-surface));
  color: inherit;
}
</style>
