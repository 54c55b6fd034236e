<!-- How far each partition, shard, table or file of a pipeline's sources has been processed. -->
<script setup lang="ts">
import { computed } from 'vue';
import type { Shape } from '@/api/types';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Badge from '@/frame/components/Badge.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { formatDuration, formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';

const props = defineProps<{ sources: Shape<'SourceState'>[] }>();
const tones = { caught_up: 'success', behind: 'secondary', unreachable: 'warning', closed: 'secondary' } as const;

const named = computed(() => props.sources.filter(({ connector }) => connector !== ''));
const rows = computed(() =>
  named.value.flatMap(({ connector, splits }) => (splits ?? []).map((split) => ({ connector, ...split }))),
);
const total = computed(() => named.value.reduce((sum, { split_count }) => sum + (split_count ?? 0), 0));
const columns = computed((): Column<(typeof rows.value)[number]>[] => [
  { name: 'connector', title: t('connectors.name') },
  { name: 'name', title: t('connectors.splits.name') },
  { name: 'state', title: t('connectors.state') },
  { name: 'event_time', title: t('connectors.splits.eventTime') },
  { name: 'lag', title: t('connectors.splits.lag'), kind: 'number' },
  { name: 'queued', title: t('connectors.splits.queued'), kind: 'number' },
]);
</script>

<template>
  <Panel v-if="rows.length > 0" :title="t('connectors.splits.title')" flush data-test="splits">
    <DataTable name="splits" :columns="columns" :rows="rows">
      <template #connector="{ row }">{{ row.connector }}</template>
      <template #name="{ row }">{{ row.name || '–' }}</template>
      <template #state="{ row }">
        <Badge :tone="tones[row.state]">{{ t(`connectors.splits.states.${row.state}`) }}</Badge>
        <div v-if="row.wait_expired"><Words :text="t('connectors.splits.expired')" /></div>
        <div v-else-if="row.blocking_seconds">
          {{ t('connectors.splits.blocking', { duration: formatDuration(row.blocking_seconds * 1000) }) }}
        </div>
      </template>
      <template #event_time="{ row }">
        <Moment v-if="row.event_time" :time="row.event_time" />
        <template v-else>–</template>
      </template>
      <template #lag="{ row }">{{ row.lag == null ? '–' : formatNumber(row.lag) }}</template>
      <template #queued="{ row }">{{ formatNumber(row.queued) }}</template>
    </DataTable>
    <p v-if="total > rows.length" class="muted pa-4">
      {{ t('connectors.splits.some', { shown: rows.length, total }) }}
    </p>
  </Panel>
</template>
