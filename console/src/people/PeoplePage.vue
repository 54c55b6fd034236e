<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import { offsetPages } from '@/controls/pages';
import { useOffset } from '@/controls/offset';
import Pager from '@/controls/Pager.vue';
import { useTenantNames } from '@/controls/tenant-names';
import Badge from '@/frame/components/Badge.vue';
import Empty from '@/frame/components/Empty.vue';
import Moment from '@/frame/components/Moment.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import { confirmAndSend } from '@/frame/dialogs';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import ChangePersonDialog from './ChangePersonDialog.vue';
import NewPersonDialog from './NewPersonDialog.vue';

const session = useSession();
const tenants = useTenantNames();
const offset = useOffset();
const people = useAnswer(() => request('get', '/auth/users', { query: { offset: offset.value || undefined } }));
type Row = Shape<'User'>;
const columns = computed((): Column<Row>[] => [
  { name: 'name', title: t('people.name'), value: (row) => row.display_name || row.username },
  ...(session.may('server')
    ? [{ name: 'tenant', title: t('controls.tenant'), value: (row: Row) => tenants.nameOf(row.org_id) }]
    : []),
  { name: 'role', title: t('people.role') },
  { name: 'since', title: t('people.since'), value: (row) => row.created_at },
  { name: 'actions', title: t('controls.actions'), kind: 'actions' },
]);
const exported = computed((): Column<Row>[] => [
  { name: 'email', title: t('controls.export.columns.email') },
  { name: 'disabled', title: t('people.isShutOut') },
]);
const pages = offsetPages(
  (query) => request('get', '/auth/users', { query }),
  (page) => page.users,
);
const isAdding = ref(false);
const changed = shallowRef<Shape<'User'>>();

async function switchAccess({ id, username: name, disabled }: Shape<'User'>): Promise<void> {
  const kind = disabled ? 'admit' : 'shutOut';
  await confirmAndSend(request('put', '/auth/users/{id}', { path: { id }, body: { disabled: !disabled } }), {
    title: t(`people.${kind}.title`, { name }),
    text: t(`people.${kind}.effect`, { name }),
    action: t(`people.${kind}.action`),
    danger: !disabled,
  });
  await people.reload();
}
</script>

<template>
  <Page :title="t('people.titles.page')" :lead="t('people.lead')">
    <template #actions>
      <v-btn color="primary" @click="isAdding = true">{{ t('people.add.title') }}</v-btn>
    </template>
    <Panel :title="t('people.all')" :asked="people" flush>
      <Empty v-if="people.data!.total === 0" :text="t('people.none')" />
      <DataTable
        v-else
        name="users"
        :columns="columns"
        :details="exported"
        :pages="pages"
        :rows="people.data!.users"
        :key-of="(row) => row.id"
      >
        <template #name="{ row }">
          <strong>{{ row.display_name || row.username }}</strong>
          <div v-if="row.email" class="muted">{{ row.email }}</div>
        </template>
        <template #tenant="{ row }">{{ tenants.nameOf(row.org_id) }}</template>
        <template #role="{ row }">
          {{ t(`people.roles.${row.role}.name`) }}
          <Badge v-if="row.disabled" tone="warning">{{ t('people.isShutOut') }}</Badge>
        </template>
        <template #since="{ row }"><Moment :time="row.created_at" dated /></template>
        <template #actions="{ row }">
          <span v-if="row.id === session.me?.id" class="muted px-4">{{ t('people.you') }}</span>
          <template v-else>
            <v-btn variant="text" @click="changed = row">{{ t('people.change.action') }}</v-btn>
            <v-btn variant="text" :color="row.disabled ? undefined : 'error'" @click="switchAccess(row)">
              {{ t(row.disabled ? 'people.admit.action' : 'people.shutOut.action') }}
            </v-btn>
          </template>
        </template>
      </DataTable>
      <Pager :pagination="people.data!.pagination" />
    </Panel>
    <NewPersonDialog v-if="isAdding" :tenants="tenants.choices.value" @done="people.reload" @close="isAdding = false" />
    <ChangePersonDialog v-if="changed" :person="changed" @done="people.reload" @close="changed = undefined" />
  </Page>
</template>
