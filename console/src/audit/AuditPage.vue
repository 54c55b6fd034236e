<script setup lang="ts">
import { computed } from 'vue';
import { useAnswer } from '@/api/answer';
import { request, send } from '@/api/client';
import { useLive } from '@/api/live';
import AskAgain from '@/controls/AskAgain.vue';
import Awaited from '@/controls/Awaited.vue';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import FieldGrid from '@/controls/FieldGrid.vue';
import FilterField from '@/controls/FilterField.vue';
import { useTenantNames } from '@/controls/tenant-names';
import { setQuery, useQuery } from '@/frame/address';
import Badge, { type Tone } from '@/frame/components/Badge.vue';
import Choice from '@/frame/components/Choice.vue';
import Empty from '@/frame/components/Empty.vue';
import Moment from '@/frame/components/Moment.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import { useSession } from '@/frame/session';
import { hasText, t } from '@/frame/texts';
import english from './texts/en.json';

const entriesOnPage = 50;

const session = useSession();
const live = useLive();
const tenants = useTenantNames();
const [action, actor, tenant, from] = ['action', 'actor', 'tenant', 'from'].map((name) => useQuery(name));
const audit = useAnswer(() =>
  request('get', '/api/v1/audit', {
    query: { limit: entriesOnPage, action: action.value, actor: actor.value, tenant: tenant.value, from: from.value },
  }),
);

/** A word that the console does not know stands for itself. */
const inWords = (kind: string, word: string) => (hasText(`audit.${kind}.${word}`) ? t(`audit.${kind}.${word}`) : word);
const all = computed(() => ({ value: '', title: t('audit.all') }));
const actions = computed(() =>
  [...new Set([...Object.keys(english.actions), action.value])]
    .filter(Boolean)
    .map((value) => ({ value, title: inWords('actions', value) })),
);
const people = useAnswer(() => request('get', '/auth/users', { query: { limit: 1000 } }));
/** Entries have ids. What is gone, or is a pipeline of another tenant, keeps its id. */
const nameOf = (id: string) =>
  live.overview?.programs.find((program) => program.id === id)?.name ??
  people.data?.users.find((person) => person.id === id)?.username ??
  tenants.nameOf(id);
const tones: Record<string, Tone> = { success: 'success', failure: 'warning', denied: 'error' };
type Row = NonNullable<typeof audit.data>['entries'][number];
const columns = computed((): Column<Row>[] => [
  { name: 'time', title: t('audit.time'), value: (row) => row.timestamp },
  { name: 'actor', title: t('audit.actor') },
  { name: 'action', title: t('audit.action') },
  { name: 'target', title: t('audit.target'), value: (row) => nameOf(row.target) },
  { name: 'outcome', title: t('audit.outcome') },
]);
const exported = computed((): Column<Row>[] => [
  { name: 'tenant', title: t('controls.tenant'), value: (row) => row.tenant && nameOf(row.tenant) },
  { name: 'ip', title: t('controls.export.columns.address') },
  { name: 'detail', title: t('controls.export.columns.details') },
]);
async function* pages(signal: AbortSignal) {
  const query = { limit: 1000, action: action.value, actor: actor.value, tenant: tenant.value, from: '' };
  do {
    const page = await send(request('get', '/api/v1/audit', { query }), signal);
    yield page.entries;
    query.from = page.next ?? '';
  } while (query.from);
}
</script>

<template>
  <Page :title="t('audit.titles.page')" :lead="t('audit.lead')">
    <Panel :title="t('audit.entries')" :request="audit.request" flush>
      <template #actions><AskAgain @click="audit.reload" /></template>
      <FieldGrid>
        <Choice
          :model-value="action"
          :label="t('audit.action')"
          :items="[all, ...actions]"
          @update:model-value="setQuery({ action: $event, from: '' })"
        />
        <FilterField name="actor" :label="t('audit.actor')" resets="from" />
        <Choice
          v-if="session.may('server')"
          :model-value="tenant"
          :label="t('controls.tenant')"
          :items="[all, ...tenants.choices.value]"
          @update:model-value="setQuery({ tenant: $event, from: '' })"
        />
      </FieldGrid>
      <Awaited :asked="audit">
        <Empty v-if="audit.data!.count === 0" :text="t('audit.none')" />
        <DataTable
          v-else
          name="audit-log"
          :columns="columns"
          :details="exported"
          :pages="pages"
          :rows="audit.data!.entries"
        >
          <template #time="{ row }"><Moment :time="row.timestamp" /></template>
          <template #actor="{ row }">
            {{ row.actor }}
            <div class="muted">
              {{ [session.may('server') && row.tenant && nameOf(row.tenant), row.ip].filter(Boolean).join(' · ') }}
            </div>
          </template>
          <template #action="{ row }">{{ inWords('actions', row.action) }}</template>
          <template #target="{ row }">
            {{ nameOf(row.target) }}
            <div v-if="row.detail" class="muted" lang="en">{{ row.detail }}</div>
          </template>
          <template #outcome="{ row }">
            <Badge :tone="tones[row.outcome] ?? 'secondary'">{{ inWords('outcomes', row.outcome) }}</Badge>
          </template>
        </DataTable>
        <div v-if="from || audit.data!.next" class="row justify-end pa-3">
          <v-btn v-if="from" variant="tonal" @click="from = ''">{{ t('audit.newest') }}</v-btn>
          <v-btn v-if="audit.data!.next" variant="tonal" @click="setQuery({ from: audit.data!.next }, true)">
            {{ t('audit.older') }}
          </v-btn>
        </div>
      </Awaited>
    </Panel>
  </Page>
</template>
