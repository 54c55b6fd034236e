<!-- A table with sortable columns. Of a long one, only the visible rows are elements. -->
<script setup lang="ts">
import { mdiArrowDown, mdiArrowUp, mdiSwapVertical } from '@mdi/js';
import { computed, ref, watch } from 'vue';
import { exactValue } from '@/frame/values';
import { cellText, type Result, type ResultColumn } from './columns';

export interface Order {
  id: string;
  direction: 'ascending' | 'descending';
}

const props = defineProps<{ label: string; columns: ResultColumn[]; rows: readonly Result[] }>();
const order = defineModel<Order | undefined>('order');

const rowHeight = 30;
const visibleRows = 11;
const spareRows = 3;
/** Up to this many rows are all rendered, so that their texts can wrap. */
const shortRowsMax = 50;
const cellLengthMax = 200;

const scroller = ref<HTMLElement>();
const top = ref(0);
const isVirtual = computed(() => props.rows.length > shortRowsMax);
const count = computed(() => (isVirtual.value ? visibleRows + 2 * spareRows : props.rows.length));
const first = computed(() =>
  Math.max(0, Math.min(Math.floor(top.value / rowHeight) - spareRows, props.rows.length - count.value)),
);

function cellOf(column: ResultColumn, row: Result) {
  const whole = cellText(column, row);
  const exact = exactValue(column.value(row), column.type(row));
  const text = isVirtual.value && whole.length > cellLengthMax ? `${whole.slice(0, cellLengthMax)}…` : whole;
  return {
    text,
    title: exact === text ? undefined : exact,
    class: [column.kind, { muted: column.value(row) === null, long: column.kind === 'text' && text.length > 40 }],
  };
}
const shown = computed(() =>
  props.rows.slice(first.value, first.value + count.value).map((row) => props.columns.map((each) => cellOf(each, row))),
);

/** Taken from rows throughout the table, so that columns rarely change their width during scrolling. */
const widths = computed(() => {
  if (!isVirtual.value) return [];
  const sample = Array.from({ length: 51 }, (_, i) => props.rows[Math.floor((i * (props.rows.length - 1)) / 50)]);
  return props.columns.map((column) => Math.max(...sample.map((row) => cellOf(column, row).text.length)));
});

const directionOf = ({ id }: ResultColumn) => (order.value?.id === id ? order.value.direction : undefined);
const icons = { ascending: mdiArrowUp, descending: mdiArrowDown, none: mdiSwapVertical };
/** The third click restores the original order. */
function sortBy(column: ResultColumn): void {
  const now = directionOf(column);
  order.value = now === 'descending' ? undefined : { id: column.id, direction: now ? 'descending' : 'ascending' };
}
watch(order, () => (scroller.value!.scrollTop = top.value = 0));
</script>

<template>
  <div
    ref="scroller"
    class="scroller"
    :style="{ '--row': `${rowHeight}px`, maxHeight: `${(visibleRows + 0.5) * rowHeight}px` }"
    tabindex="0"
    role="group"
    :aria-label="label"
    data-test="result-rows"
    @scroll.passive="top = scroller!.scrollTop"
  >
    <table :class="{ virtual: isVirtual }" :aria-label="label" :aria-rowcount="rows.length + 1">
      <thead>
        <tr aria-rowindex="1">
          <th
            v-for="(column, index) in columns"
            :key="column.id"
            scope="col"
            :class="column.kind"
            :style="isVirtual ? { minWidth: `calc(${Math.min(widths[index], 40)}ch + 20px)` } : undefined"
            :aria-sort="directionOf(column)"
          >
            <button type="button" @click="sortBy(column)">
              {{ column.title || '""' }}
              <v-icon :icon="icons[directionOf(column) ?? 'none']" size="14" :class="{ idle: !directionOf(column) }" />
            </button>
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-if="isVirtual" aria-hidden="true" :style="{ height: `${first * rowHeight}px` }" />
        <tr v-for="(cells, index) in shown" :key="index" :aria-rowindex="first + index + 2">
          <td v-for="(cell, place) in cells" :key="place" :class="cell.class" :title="cell.title">
            <div>{{ cell.text }}</div>
          </td>
        </tr>
        <tr v-if="isVirtual" aria-hidden="true" :style="{ height: `${(rows.length - first - count) * rowHeight}px` }" />
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.scroller {
  overflow: auto;
  overflow-anchor: none;
  border: 1px solid var(--line);
  border-radius: 6px;
  background: rgb(var(--v-theme-surface));
}
table {
  min-width: 100%;
  border-spacing: 0;
  font-size: 0.875rem;
  font-variant-numeric: tabular-nums;
  overflow-wrap: normal;
}
th {
  position: sticky;
  top: 0;
  background: rgb(var(--v-theme-surface-light));
}
th > button {
  width: 100%;
  height: var(--row);
  padding: 0 10px;
  color: inherit;
  font: inherit;
  font-weight: 600;
  text-align: inherit;
  white-space: nowrap;
  outline-offset: -2px;
  cursor: pointer;
}
.idle {
  opacity: 0.4;
}
th,
td {
  text-align: left;
}
:is(th, td):is(.number, .duration) {
  text-align: right;
}
td {
  box-shadow: inset 0 1px var(--line);
  vertical-align: top;
}
td > div {
  padding: 5px 10px;
  line-height: 20px;
  white-space: nowrap;
}
table:not(.virtual) .long > div {
  min-width: 32ch;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
.virtual td > div {
  height: var(--row);
  overflow-y: clip;
}
</style>
