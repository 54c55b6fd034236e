<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import AskAgain from '@/controls/AskAgain.vue';
import { collectPages } from '@/controls/csv';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import { offsetPages } from '@/controls/pages';
import KeyShownOnce from '@/controls/KeyShownOnce.vue';
import Meter from '@/controls/Meter.vue';
import { useOffset } from '@/controls/offset';
import Pager from '@/controls/Pager.vue';
import Badge from '@/frame/components/Badge.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { formatNumber } from '@/frame/numbers';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { changeTenant, isServed } from './changes';
import LimitsDialog from './LimitsDialog.vue';
import NewTenantDialog from './NewTenantDialog.vue';

const session = useSession();
const offset = useOffset();
const parts = computed(() => ({ query: { offset: offset.value || undefined } }));
const tenants = useAnswer(() => request('get', '/api/v1/tenants', parts.value));
const usage = useAnswer(() => request('get', '/api/v1/admin/usage', parts.value));
const reload = () => Promise.all([tenants.reload(), usage.reload()]);
const rows = computed(() =>
  (tenants.data?.tenants ?? []).map((tenant) => ({
    ...tenant,
    use: usage.data?.usage.find(({ tenant_id }) => tenant_id === tenant.id),
  })),
);
type Row = (typeof rows.value)[number];
const columns = computed((): Column<Row>[] => [
  { name: 'name', title: t('tenants.name') },
  { name: 'status', title: t('tenants.status') },
  { name: 'pipelines', title: t('tenants.pipelines'), value: (row) => row.use?.active_pipelines },
  { name: 'month', title: t('tenants.month'), value: (row) => row.use?.events_this_month },
  {
    name: 'second',
    title: t('tenants.second'),
    kind: 'number',
    value: (row) => row.quota.max_events_per_second || null,
  },
  { name: 'actions', title: t('controls.actions'), kind: 'actions' },
]);
const exported = computed((): Column<Row>[] => [
  { name: 'tier', title: t('controls.export.columns.tier') },
  {
    name: 'maxPipelines',
    title: t('controls.export.columns.pipelineLimit'),
    value: (row) => row.quota.max_pipelines || null,
  },
  {
    name: 'maxEvents',
    title: t('controls.export.columns.monthlyLimit'),
    value: (row) => row.quota.max_events_per_month || null,
  },
]);
const usagePages = offsetPages(
  (query) => request('get', '/api/v1/admin/usage', { query }),
  (page) => page.usage,
);
async function* pages(signal: AbortSignal) {
  const uses = new Map((await collectPages(usagePages(signal))).rows.map((use) => [use.tenant_id, use]));
  yield* offsetPages(
    (query) => request('get', '/api/v1/tenants', { query }),
    (page) => page.tenants.map((tenant) => ({ ...tenant, use: uses.get(tenant.id) })),
  )(signal);
}

const isAdding = ref(false);
const limited = shallowRef<Shape<'Tenant'>>();
const secret = ref('');

async function showKey(tenant: Shape<'Tenant'>): Promise<void> {
  secret.value = tenant.api_key;
  await reload();
}
</script>

<template>
  <Page :title="t('tenants.titles.page')" :lead="t('tenants.lead')">
    <template #actions>
      <v-btn color="primary" @click="isAdding = true">{{ t('tenants.add.title') }}</v-btn>
    </template>
    <Trouble v-if="usage.error && !tenants.error" :error="usage.error" :retry="usage.reload" />
    <Panel :title="t('tenants.all')" :asked="tenants" :request="[tenants.request!, usage.request!]" flush>
      <template #actions><AskAgain @click="reload" /></template>
      <DataTable
        name="tenants"
        :columns="columns"
        :details="exported"
        :pages="pages"
        :rows="rows"
        :key-of="(row) => row.id"
      >
        <template #name="{ row }">
          <strong>{{ row.name }}</strong>
          <div class="muted">{{ row.tier }}</div>
        </template>
        <template #status="{ row }">
          <Badge :tone="isServed(row) ? 'success' : 'warning'">{{ t(`tenants.states.${row.status}`) }}</Badge>
        </template>
        <template #pipelines="{ row }">
          <Meter v-if="row.use" :used="row.use.active_pipelines" :limit="row.quota.max_pipelines" />
        </template>
        <template #month="{ row }">
          <Meter v-if="row.use" :used="row.use.events_this_month" :limit="row.quota.max_events_per_month" />
        </template>
        <template #second="{ row }">
          {{ row.quota.max_events_per_second ? formatNumber(row.quota.max_events_per_second) : t('tenants.noLimit') }}
        </template>
        <template #actions="{ row }">
          <v-btn variant="text" @click="limited = row">{{ t('tenants.limits.open') }}</v-btn>
          <v-btn variant="text" :to="{ path: '/keys', query: { tenant: row.id } }">{{ t('keys.titles.page') }}</v-btn>
          <!-- The server needs its own tenant. -->
          <template v-if="row.id !== session.me?.org_id">
            <v-btn variant="text" @click="changeTenant(isServed(row) ? 'suspend' : 'activate', row).then(reload)">
              {{ t(isServed(row) ? 'tenants.suspend.action' : 'tenants.activate.action') }}
            </v-btn>
            <v-btn variant="text" color="error" @click="changeTenant('remove', row).then(reload)">
              {{ t('tenants.remove.action') }}
            </v-btn>
          </template>
        </template>
      </DataTable>
      <Pager :pagination="tenants.data!.pagination" />
    </Panel>
    <NewTenantDialog v-if="isAdding" @done="showKey" @close="isAdding = false" />
    <LimitsDialog v-if="limited" :tenant="limited" @done="reload" @close="limited = undefined" />
    <KeyShownOnce v-if="secret" :secret="secret" @close="secret = ''" />
  </Page>
</template>
