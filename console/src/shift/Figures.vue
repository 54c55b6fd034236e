<!-- A small table, without the columns in which no row has anything. -->
<script setup lang="ts">
import { computed } from 'vue';
import { textOf } from '@/api/json';
import ExportButton from '@/controls/ExportButton.vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';

/** The names of members are those of texts below `shift.columns`. */
const props = defineProps<{ title: string; rows: Record<string, unknown>[] }>();
const columns = computed(() =>
  Object.keys(props.rows[0] ?? {})
    .filter((name) => props.rows.some((row) => row[name]))
    .map((name) => ({ name, isNumber: props.rows.some((row) => typeof row[name] === 'number') })),
);
const shown = (value: unknown) => (typeof value === 'number' ? formatNumber(value) : textOf(value ?? ''));
</script>

<template>
  <div v-if="rows.length" class="scroll" tabindex="0" role="group" :aria-label="title">
    <table>
      <caption>
        {{
          title
        }}
      </caption>
      <thead>
        <tr>
          <th v-for="{ name, isNumber } in columns" :key="name" class="muted" :class="{ number: isNumber }">
            {{ t(`shift.columns.${name}`) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(row, index) in rows" :key="index">
          <td
            v-for="{ name, isNumber } in columns"
            :key="name"
            :class="{ number: isNumber, long: shown(row[name]).length > 30 }"
          >
            {{ shown(row[name]) }}
          </td>
        </tr>
      </tbody>
    </table>
    <ExportButton
      :name="title"
      :columns="columns.map(({ name }) => ({ name, title: t(`shift.columns.${name}`) }))"
      :rows="rows"
    />
  </div>
</template>

<style scoped>
.scroll {
  overflow-x: auto;
}
table {
  width: 100%;
  border-collapse: collapse;
  font-size: 0.875rem;
  overflow-wrap: normal;
}
caption {
  font-weight: 600;
  text-align: left;
}
th,
td {
  padding: 3px 14px 3px 0;
  border-bottom: 1px solid var(--line);
  vertical-align: baseline;
  white-space: nowrap;
}
.long {
  min-width: 24ch;
  white-space: normal;
}
th {
  font-weight: 400;
}
th:not(.number) {
  text-align: left;
}
</style>
