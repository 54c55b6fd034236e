<!-- A table with a slot for each column. Where it is narrow, each row becomes a list, so that nothing scrolls sideways. -->
<script setup lang="ts" generic="Row">
import type { CsvColumn } from './csv';
import ExportButton from './ExportButton.vue';
import type { Pages } from './pages';

export interface Column<Of = unknown> extends CsvColumn<Of> {
  kind?: 'number' | 'actions';
}

defineProps<{
  columns: Column<Row>[];
  rows: readonly Row[];
  keyOf?: (row: Row) => string;
  /** `name`, `pages` and `partial` are passed to ExportButton. */
  name?: string;
  pages?: Pages<Row>;
  partial?: boolean;
  /** Further exported columns, for cells that show several values. */
  details?: CsvColumn<Row>[];
}>();
defineSlots<Record<string, (cell: { row: Row }) => unknown>>();
</script>

<template>
  <div class="frame">
    <table>
      <thead>
        <tr>
          <th v-for="column in columns" :key="column.name" scope="col" class="muted" :class="column.kind">
            <span :class="{ 'd-sr-only': column.kind === 'actions' }">{{ column.title }}</span>
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(row, index) in rows" :key="keyOf?.(row) ?? index">
          <td v-for="column in columns" :key="column.name" :class="column.kind" :data-title="column.title">
            <div><slot :name="column.name" :row="row" /></div>
          </td>
        </tr>
      </tbody>
    </table>
    <ExportButton
      v-if="rows.length"
      class="px-2 py-1"
      :name="name ?? 'table'"
      :columns="[...columns.filter(({ kind }) => kind !== 'actions'), ...(details ?? [])]"
      :rows="rows"
      :pages="pages"
      :partial="partial"
    />
  </div>
</template>

<style scoped>
.frame {
  container-type: inline-size;
  overflow-x: auto;
}
table {
  width: 100%;
  border-collapse: collapse;
}
th {
  position: relative;
  padding: 4px 16px 8px;
  font-size: 0.8rem;
  font-weight: 600;
}
th:not(.number) {
  text-align: left;
}
tbody tr {
  border-top: 1px solid var(--line);
}
td {
  padding: 10px 16px;
  overflow-wrap: break-word;
}
td > div {
  max-width: 60ch;
}
td.number > div,
td.actions > div {
  margin-left: auto;
}
td.actions {
  padding-block: 4px;
}
td.actions > div {
  display: flex;
  flex-wrap: wrap;
  justify-content: flex-end;
  gap: 4px;
}
@container (max-width: 720px) {
  thead {
    display: none;
  }
  table,
  tbody,
  tr {
    display: block;
  }
  tr {
    padding: 8px 0;
  }
  td {
    display: grid;
    grid-template-columns: minmax(96px, 28%) minmax(0, 1fr);
    gap: 8px;
    padding: 3px 16px;
    text-align: left;
  }
  td::before {
    content: attr(data-title);
    color: var(--muted);
    font-size: 0.8rem;
    line-height: 1.75;
  }
  tbody td :deep(time) {
    white-space: normal;
  }
  td.number > div {
    margin-left: 0;
  }
  td.actions {
    display: block;
  }
  td.actions::before {
    content: none;
  }
}
</style>
