<script setup lang="ts">
import { computed, ref } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import Awaited from '@/controls/Awaited.vue';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import { offsetPages } from '@/controls/pages';
import FieldGrid from '@/controls/FieldGrid.vue';
import KeyShownOnce from '@/controls/KeyShownOnce.vue';
import { useOffset } from '@/controls/offset';
import Pager from '@/controls/Pager.vue';
import { useTenantNames } from '@/controls/tenant-names';
import { setQuery, useQuery } from '@/frame/address';
import Badge from '@/frame/components/Badge.vue';
import Choice from '@/frame/components/Choice.vue';
import Empty from '@/frame/components/Empty.vue';
import Moment from '@/frame/components/Moment.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import { confirmAndSend, notify } from '@/frame/dialogs';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import NewKeyDialog from './NewKeyDialog.vue';

type Key = Shape<'ApiKey'>;

const session = useSession();
const tenants = useTenantNames();
const tenant = useQuery('tenant', session.me?.org_id);
const offset = useOffset();
const keys = useAnswer(() =>
  request('get', '/api/v1/orgs/{id}/api-keys', {
    path: { id: tenant.value },
    query: { offset: offset.value || undefined },
  }),
);
const columns = computed((): Column<Key>[] => [
  { name: 'name', title: t('keys.name') },
  { name: 'rights', title: t('keys.rights'), value: (row) => row.scopes },
  { name: 'state', title: t('keys.state'), value: (row) => stateOf(row) },
  { name: 'made', title: t('keys.made'), value: (row) => row.created_at },
  { name: 'expires', title: t('keys.expires'), value: (row) => row.revoked_at ?? row.expires_at },
  { name: 'actions', title: t('controls.actions'), kind: 'actions' },
]);
const exported = computed((): Column<Key>[] => [{ name: 'key_prefix', title: t('controls.export.columns.prefix') }]);
const pages = computed(() => {
  const path = { id: tenant.value };
  return offsetPages(
    (query) => request('get', '/api/v1/orgs/{id}/api-keys', { path, query }),
    (page) => page.api_keys,
  );
});
const isAdding = ref(false);
const secret = ref('');

function stateOf({ revoked_at, expires_at }: Key): 'revoked' | 'expired' | 'valid' {
  if (revoked_at) return 'revoked';
  return expires_at && Date.parse(expires_at) <= Date.now() ? 'expired' : 'valid';
}

const rightsOf = ({ scopes }: Key): string =>
  scopes
    .split(',')
    .map((scope) => t(`keys.scopes.${scope.trim() === '*' ? 'all' : scope.trim()}`))
    .join(', ');

async function showKey(key: Key): Promise<void> {
  secret.value = key.api_key ?? '';
  await keys.reload();
}

async function revoke(key: Key): Promise<void> {
  const values = { name: key.name || key.key_prefix, tenant: tenants.nameOf(tenant.value) };
  const path = { id: tenant.value, key_id: key.id };
  const answer = await confirmAndSend(request('delete', '/api/v1/orgs/{id}/api-keys/{key_id}', { path }), {
    title: t('keys.revoke.title', values),
    text: t('keys.revoke.effect', values) + (key.id === session.me?.id ? ` ${t('keys.revoke.own')}` : ''),
    action: t('keys.revoke.action'),
    danger: true,
  });
  if (answer?.pending_worker_ids) notify(t('keys.revoke.pending', { workers: answer.pending_worker_ids.join(', ') }));
  await keys.reload();
}
</script>

<template>
  <Page :title="t('keys.titles.page')" :lead="t('keys.lead')">
    <template v-if="keys.data" #actions>
      <v-btn color="primary" @click="isAdding = true">{{ t('keys.add.title') }}</v-btn>
    </template>
    <Panel :title="t('keys.of', { tenant: tenants.nameOf(tenant) })" :request="keys.request" flush>
      <FieldGrid v-if="tenants.choices.value.length > 1">
        <Choice
          :model-value="tenant"
          :label="t('controls.tenant')"
          :items="tenants.choices.value"
          @update:model-value="setQuery({ tenant: $event, offset: '' })"
        />
      </FieldGrid>
      <Awaited :asked="keys">
        <Empty v-if="keys.data!.total === 0" :text="t('keys.none')" />
        <DataTable
          v-else
          name="api-keys"
          :columns="columns"
          :details="exported"
          :pages="pages"
          :rows="keys.data!.api_keys"
          :key-of="(row) => row.id"
        >
          <template #name="{ row }">
            <strong>{{ row.name }}</strong>
            <div v-if="row.key_prefix" class="mono muted">{{ row.key_prefix }}…</div>
          </template>
          <template #rights="{ row }">{{ rightsOf(row) }}</template>
          <template #state="{ row }">
            <Badge :tone="stateOf(row) === 'valid' ? 'success' : 'secondary'">{{
              t(`keys.states.${stateOf(row)}`)
            }}</Badge>
            <span v-if="row.id === session.me?.id" class="muted ml-2">{{ t('keys.inUse') }}</span>
          </template>
          <template #made="{ row }"><Moment :time="row.created_at" dated /></template>
          <template #expires="{ row }">
            <Moment v-if="row.revoked_at || row.expires_at" :time="row.revoked_at ?? row.expires_at" dated />
            <template v-else>{{ t('keys.lives.never') }}</template>
          </template>
          <template #actions="{ row }">
            <v-btn v-if="stateOf(row) === 'valid'" variant="text" color="error" @click="revoke(row)">
              {{ t('keys.revoke.action') }}
            </v-btn>
          </template>
        </DataTable>
        <Pager :pagination="keys.data!.pagination" />
      </Awaited>
    </Panel>
    <NewKeyDialog
      v-if="isAdding"
      :tenant="tenant"
      :tenant-name="tenants.nameOf(tenant)"
      @done="showKey"
      @close="isAdding = false"
    />
    <KeyShownOnce v-if="secret" :secret="secret" @close="secret = ''" />
  </Page>
</template>
