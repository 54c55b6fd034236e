<script setup lang="ts">
import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive } from '@/api/live';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Meter from '@/controls/Meter.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { useRates } from '@/pipelines/rates';

const session = useSession();
const live = useLive();
const usage = useAnswer(() => request('get', '/api/v1/usage'));
watch(() => live.tick, usage.reload);
const rates = useRates(() => [{ name: 'events', value: live.overview?.sums.events ?? 0, time: live.overview?.time }]);

const rows = computed(() => {
  if (!usage.data) return [];
  const { quota, events_this_month } = usage.data;
  return [
    { name: 'pipelines', used: live.overview?.total, limit: quota.max_pipelines },
    { name: 'month', used: events_this_month, limit: quota.max_events_per_month },
    { name: 'second', used: rates.value.get('events'), limit: quota.max_events_per_second },
    { name: 'streams', used: undefined, limit: quota.max_streams_per_pipeline },
  ];
});
type Row = (typeof rows.value)[number];
const columns = computed((): Column<Row>[] => [
  { name: 'what', title: t('usage.what'), value: (row) => t(`usage.limits.${row.name}.what`) },
  { name: 'use', title: t('usage.use'), value: (row) => row.used },
  { name: 'beyond', title: t('usage.beyond'), value: (row) => t(`usage.limits.${row.name}.beyond`) },
]);
const exported = computed((): Column<Row>[] => [
  { name: 'limit', title: t('controls.export.columns.limit'), value: (row) => row.limit || null },
]);
</script>

<template>
  <Page :title="t('usage.titles.page')" :lead="t('usage.lead')">
    <template v-if="session.may('server')" #actions>
      <v-btn to="/tenants" variant="tonal">{{ t('usage.change') }}</v-btn>
    </template>
    <Panel :title="t('usage.ofTenant')" :asked="usage" flush>
      <DataTable name="usage" :columns="columns" :details="exported" :rows="rows">
        <template #what="{ row }"
          ><strong>{{ t(`usage.limits.${row.name}.what`) }}</strong></template
        >
        <template #use="{ row }">
          <Meter v-if="row.used !== undefined" :used="row.used" :limit="row.limit" />
          <template v-else>{{ t(row.limit === 0 ? 'usage.noLimit' : 'usage.atMost', { limit: row.limit }) }}</template>
        </template>
        <template #beyond="{ row }"
          ><span class="muted">{{ t(`usage.limits.${row.name}.beyond`) }}</span></template
        >
      </DataTable>
    </Panel>
  </Page>
</template>
