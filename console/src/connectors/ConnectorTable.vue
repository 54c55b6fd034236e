<!-- The connectors of some pipelines; those that do not answer first. -->
<script setup lang="ts">
import { computed } from 'vue';
import type { PipelineOverview } from '@/api/types';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import type { Pages } from '@/controls/pages';
import Badge from '@/frame/components/Badge.vue';
import Empty from '@/frame/components/Empty.vue';
import Moment from '@/frame/components/Moment.vue';
import Words from '@/frame/components/Words.vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { runs } from '@/pipelines/runs';

const props = defineProps<{ pipelines: PipelineOverview[]; alone?: boolean; all?: Pages<PipelineOverview> }>();
const tones = { waiting: 'warning', connected: 'success', open: 'success', closed: 'secondary' } as const;

const rowsOf = (pipelines: readonly PipelineOverview[]) =>
  pipelines
    .flatMap(({ program, sources, sinks }) => [
      // The source without a name stands for the events that are sent to the server.
      ...sources
        .filter(({ connector }) => connector !== '')
        .map((source) => ({ program, source, sink: undefined, name: source.connector, state: source.state })),
      ...sinks.map((sink) => ({ program, source: undefined, sink, name: sink.connector, state: sink.state })),
    ])
    .map((row) => ({ ...row, state: runs(row.program) ? row.state : ('closed' as const) }))
    .sort((one, other) => Number(other.state === 'waiting') - Number(one.state === 'waiting'));
const rows = computed(() => rowsOf(props.pipelines));
type Row = (typeof rows.value)[number];
const columns = computed((): Column<Row>[] => [
  { name: 'name', title: t('connectors.name') },
  ...(props.alone
    ? []
    : [{ name: 'pipeline', title: t('connectors.pipeline'), value: (row: Row) => row.program.name }]),
  { name: 'state', title: t('connectors.state') },
  {
    name: 'passed',
    title: t('connectors.passed'),
    kind: 'number',
    value: (row) => row.sink?.rows_sent ?? row.source?.messages,
  },
  {
    name: 'waiting',
    title: t('connectors.waiting'),
    kind: 'number',
    value: (row) => row.sink?.rows_waiting ?? row.source?.waiting,
  },
  { name: 'refused', title: t('connectors.refused'), kind: 'number', value: (row) => row.sink?.rows_refused },
]);
const exported = computed((): Column<Row>[] => [
  { name: 'kind', title: t('controls.export.columns.kind'), value: (row) => (row.sink ? 'sink' : 'source') },
  { name: 'trouble', title: t('controls.export.columns.details'), value: (row) => row.sink?.trouble },
]);
async function* pages(signal: AbortSignal) {
  for await (const page of props.all?.(signal) ?? [props.pipelines]) yield rowsOf(page);
}
</script>

<template>
  <Empty v-if="rows.length === 0" :text="t('connectors.none')" />
  <DataTable v-else name="connectors" :columns="columns" :details="exported" :pages="pages" :rows="rows">
    <template #name="{ row }">
      <strong>{{ row.name }}</strong>
      <span class="muted">{{ t(row.sink ? 'connectors.sink' : 'connectors.source') }}</span>
    </template>
    <template #pipeline="{ row }">
      <router-link :to="`/pipelines/${row.program.id}/connectors`">{{ row.program.name }}</router-link>
    </template>
    <template #state="{ row }">
      <Badge :tone="tones[row.state]">{{ t(`connectors.states.${row.state}`) }}</Badge>
      <div v-if="row.sink?.trouble"><Words lang="en" :text="row.sink.trouble" /></div>
      <div v-if="row.sink?.retries" class="muted">{{ t('connectors.retries', { count: row.sink.retries }) }}</div>
      <div v-if="row.source?.since" class="muted">{{ t('connectors.since') }} <Moment :time="row.source.since" /></div>
      <div v-if="row.source?.messages && row.source.last_message" class="muted">
        {{ t('connectors.last') }} <Moment :time="row.source.last_message" />
      </div>
    </template>
    <template #passed="{ row }">{{ formatNumber(row.sink ? row.sink.rows_sent : row.source.messages) }}</template>
    <template #waiting="{ row }">{{ formatNumber(row.sink ? row.sink.rows_waiting : row.source.waiting) }}</template>
    <template #refused="{ row }">{{ row.sink ? formatNumber(row.sink.rows_refused) : '–' }}</template>
  </DataTable>
</template>
