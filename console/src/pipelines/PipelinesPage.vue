<script setup lang="ts">
import { mdiSitemapOutline } from '@mdi/js';
import { computed } from 'vue';
import { useLive } from '@/api/live';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Pager from '@/controls/Pager.vue';
import Empty from '@/frame/components/Empty.vue';
import HealthBadge from '@/frame/components/HealthBadge.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { stateOf } from '@/frame/health';
import { formatNumber } from '@/frame/numbers';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { openAlertsOf, withoutAlerts } from '@/shift/faults';
import Causes from './Causes.vue';
import MovesPanel from './MovesPanel.vue';
import { overviewPages, useOverviewPage } from './overview-page';
import { formatRate, useRates } from './rates';

const live = useLive();
const session = useSession();
const { asked, command, overview } = useOverviewPage();
const programs = computed(() => overview.value?.programs ?? []);
const rates = useRates(() =>
  programs.value.map(({ id, sums, numbers_of }) => ({ name: id, value: sums.events, time: numbers_of })),
);
type Row = (typeof programs.value)[number];
const columns = computed((): Column<Row>[] => [
  { name: 'name', title: t('pipelines.titles.one') },
  { name: 'state', title: t('pipelines.state'), value: (row) => stateOf(withoutAlerts(row)) },
  { name: 'rate', title: t('pipelines.numbers.rate'), kind: 'number', value: (row) => rates.value.get(row.id) },
  { name: 'events', title: t('pipelines.numbers.events'), kind: 'number', value: (row) => row.sums.events },
  { name: 'results', title: t('pipelines.numbers.results'), kind: 'number', value: (row) => row.sums.results },
  {
    name: 'waiting',
    title: t('pipelines.numbers.waiting'),
    kind: 'number',
    value: (row) => row.sums.waiting_events + row.sums.waiting_rows,
  },
  { name: 'letters', title: t('pipelines.numbers.letters'), kind: 'number', value: (row) => row.sums.dead_letters },
  { name: 'alerts', title: t('pipelines.numbers.alerts'), kind: 'number', value: (row) => openAlertsOf(row).count },
]);
</script>

<template>
  <Page :title="t('pipelines.titles.list')">
    <template v-if="overview && !live.isStale" #lead><Words lang="en" :text="overview.faults.summary" /></template>
    <Causes :programs="programs" />
    <Panel :title="t('pipelines.all')" :asked="asked" :request="command" flush>
      <p v-if="!overview" class="muted pa-4" role="status">{{ t('frame.loading') }}</p>
      <Empty v-else-if="overview.total === 0" :icon="mdiSitemapOutline" :text="t('pipelines.none')">
        <v-btn v-if="session.may('deploy')" to="/rules" color="primary">{{ t('pipelines.write') }}</v-btn>
      </Empty>
      <template v-else>
        <DataTable
          name="pipelines"
          :columns="columns"
          :pages="overviewPages"
          :rows="programs"
          :key-of="(row) => row.id"
        >
          <template #name="{ row }">
            <router-link :to="`/pipelines/${row.id}`" class="font-weight-bold">{{ row.name }}</router-link>
            <div v-if="row.worker_id" class="muted">{{ t('pipelines.on', { worker: row.worker_id }) }}</div>
          </template>
          <template #state="{ row }"><HealthBadge :pipeline="withoutAlerts(row)" /></template>
          <template #rate="{ row }">{{ formatRate(rates.get(row.id)) }}</template>
          <template #events="{ row }">{{ formatNumber(row.sums.events) }}</template>
          <template #results="{ row }">{{ formatNumber(row.sums.results) }}</template>
          <template #waiting="{ row }">{{ formatNumber(row.sums.waiting_events + row.sums.waiting_rows) }}</template>
          <template #alerts="{ row }">
            <router-link v-if="openAlertsOf(row).count" :to="`/alerts?state=open&pipeline=${row.id}`">{{
              formatNumber(openAlertsOf(row).count)
            }}</router-link>
            <template v-else>0</template>
          </template>
          <template #letters="{ row }">{{ formatNumber(row.sums.dead_letters) }}</template>
        </DataTable>
        <Pager :pagination="overview.pagination" />
      </template>
    </Panel>
    <MovesPanel />
  </Page>
</template>
