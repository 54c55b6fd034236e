<!-- The verdict of a backtest, and the baseline followed by the combinations in their training order. -->
<script setup lang="ts">
import { computed, ref } from 'vue';
import { membersOf, textOf } from '@/api/json';
import type { Answer } from '@/api/types';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Badge from '@/frame/components/Badge.vue';
import Words from '@/frame/components/Words.vue';
import { formatDuration, formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';

const props = defineProps<{ result: Answer<'post', '/api/v1/sandbox/backtest'> }>();
const shown = ref(6);

const names = computed(() => membersOf(props.result.as_written.values).map(([name]) => name));
const rows = computed(() =>
  [props.result.as_written, ...(names.value.length ? props.result.combinations : [])].map((each, rank) => ({
    ...each.later,
    rank,
    training: each.earlier.f1,
    values: new Map(membersOf(each.values)),
  })),
);
type Row = (typeof rows.value)[number];
const title = (name: string) => t(`why.backtest.columns.${name}`);
const columns = computed((): Column<Row>[] => [
  { name: 'rank', title: title('rank'), value: ({ rank }) => rank || t('why.backtest.baseline') },
  ...names.value.map((name) => ({ name: `value:${name}`, title: name, value: (row: Row) => row.values.get(name) })),
  ...['training', 'alerts', 'precision', 'recall', 'f1', 'time_to_alert_s'].map((name): Column<Row> => ({
    name,
    title: title(name),
    kind: 'number',
  })),
]);
async function* pages() {
  yield rows.value;
}

/** Only all is 100%, and only nothing is 0%. */
function percent(share: number | null | undefined): string {
  if (share == null) return '–';
  const value = Number.isInteger(share) ? 100 * share : Math.min(Math.max(100 * share, 0.1), 99.9);
  return t('why.backtest.percent', { value: formatNumber(value, 1) });
}

const verdict = computed(() => {
  const { chosen, as_written, earlier, later } = props.result;
  const baseline = percent(as_written.later.f1);
  if (later.incidents === 0) return t('why.backtest.verdicts.noTest');
  if (names.value.length === 0) return t('why.backtest.verdicts.baseline', { baseline });
  if (!chosen) return t(earlier.incidents ? 'why.backtest.verdicts.noHits' : 'why.backtest.verdicts.noTraining');
  const values = membersOf(chosen.values).map(([name, value]) => `${name} = ${textOf(value)}`);
  const gain = (chosen.later.f1 ?? 0) - (as_written.later.f1 ?? 0);
  const kind = gain > 0 ? 'better' : gain < 0 ? 'worse' : 'equal';
  return t(`why.backtest.verdicts.${kind}`, { values: values.join(', '), f1: percent(chosen.later.f1), baseline });
});
const periods = computed(() =>
  (['earlier', 'later'] as const).map((name) => {
    const { from, to, events, incidents } = props.result[name];
    return t(`why.backtest.${name}`, { from: formatTime(from), to: formatTime(to), events, incidents });
  }),
);
</script>

<template>
  <div class="px-4 pb-3 summary">
    <p class="verdict" role="status"><Words :text="verdict" /></p>
    <p v-for="period in periods" :key="period">{{ period }}</p>
    <p v-for="note in result.notes" :key="note" class="font-weight-medium"><Words lang="en" :text="note" /></p>
    <p class="muted mt-2">{{ t('why.backtest.legend') }}</p>
  </div>
  <DataTable name="backtest" :columns="columns" :rows="rows.slice(0, shown)" :pages="pages">
    <template #rank="{ row }">
      <Badge v-if="row.rank === 0" tone="secondary">{{ t('why.backtest.baseline') }}</Badge>
      <Badge v-else-if="row.rank === 1 && result.chosen" tone="primary">{{ t('why.backtest.chosen') }}</Badge>
      <template v-else>{{ row.rank }}</template>
    </template>
    <template v-for="name in names" :key="name" #[`value:${name}`]="{ row }"
      ><code>{{ textOf(row.values.get(name)) }}</code></template
    >
    <template #training="{ row }">{{ percent(row.training) }}</template>
    <template #alerts="{ row }">{{ formatNumber(row.alerts) }}</template>
    <template #precision="{ row }">{{ percent(row.precision) }}</template>
    <template #recall="{ row }">{{ percent(row.recall) }}</template>
    <template #f1="{ row }"
      ><strong>{{ percent(row.f1) }}</strong></template
    >
    <template #time_to_alert_s="{ row }">{{
      row.time_to_alert_s == null ? '–' : formatDuration(1000 * row.time_to_alert_s)
    }}</template>
  </DataTable>
  <v-btn v-if="rows.length > shown" class="mx-2 mb-2" variant="text" size="small" color="primary" @click="shown += 100">
    {{ t('rules.results.more', { count: rows.length - shown }) }}
  </v-btn>
</template>

<style scoped>
.summary {
  overflow-wrap: anywhere;
}
.verdict {
  margin-bottom: 8px;
  font-size: 1.15rem;
  font-weight: 600;
}
</style>
