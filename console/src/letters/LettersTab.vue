<!-- The dead letters of a pipeline. -->
<script setup lang="ts">
import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import Awaited from '@/controls/Awaited.vue';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import { offsetPages } from '@/controls/pages';
import FieldGrid from '@/controls/FieldGrid.vue';
import FilterField from '@/controls/FilterField.vue';
import { useOffset } from '@/controls/offset';
import Pager from '@/controls/Pager.vue';
import { useQuery } from '@/frame/address';
import Empty from '@/frame/components/Empty.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import TimeField from '@/frame/components/TimeField.vue';
import Words from '@/frame/components/Words.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { runs } from '@/pipelines/runs';
import { useBulkChanges } from './bulk-changes';
import LetterPanel from './LetterPanel.vue';
import { wayOf } from './way';

const lettersOnPage = 25;

const props = defineProps<{ program: Shape<'ProgramOverview'>; isOwn: boolean }>();
const session = useSession();
const [cause, connector, from, until, opened] = ['cause', 'connector', 'from', 'until', 'letter'].map((name) =>
  useQuery(name),
);
const offset = useOffset();
const filter = computed(() => ({
  cause: cause.value,
  connector: connector.value,
  from: from.value,
  until: until.value,
}));
const isFiltered = computed(() => Object.values(filter.value).some(Boolean));
const letters = useAnswer(() =>
  request('get', '/api/v1/pipelines/{id}/dlq', {
    path: { id: props.program.id },
    query: { ...filter.value, limit: lettersOnPage, offset: offset.value || undefined },
  }),
);
watch(() => props.program.sums.dead_letters, letters.reload);
const { outcome, sendAll, removeAll } = useBulkChanges(() => props.program, filter, letters);

type Row = NonNullable<typeof letters.data>['entries'][number];
const columns = computed((): Column<Row>[] => [
  { name: 'kept', title: t('letters.kept'), value: (row) => row.timestamp },
  { name: 'way', title: t('letters.way'), value: (row) => wayOf(row) },
  { name: 'cause', title: t('letters.cause'), value: (row) => row.error },
  { name: 'record', title: t('letters.record') },
  { name: 'actions', title: t('controls.actions'), kind: 'actions' },
]);
const exported = computed((): Column<Row>[] => [
  { name: 'record_base64', title: t('controls.export.columns.base64') },
  { name: 'truncated', title: t('controls.export.columns.truncated'), value: (row) => row.truncated ?? false },
]);
const pages = computed(() => {
  const [path, wanted] = [{ id: props.program.id }, filter.value];
  return offsetPages(
    (query) => request('get', '/api/v1/pipelines/{id}/dlq', { path, query: { ...wanted, ...query } }),
    (page) => page.entries,
  );
});
</script>

<template>
  <LetterPanel
    v-if="opened"
    :key="opened"
    :program="program"
    :letter-id="opened"
    :is-own="isOwn"
    @changed="letters.reload"
    @close="opened = ''"
  />
  <div v-if="outcome" class="outcome" role="status">
    <strong>{{ t('letters.outcome', { accepted: outcome.replayed, failed: outcome.failed }) }}</strong>
    <p v-if="outcome.left > 0">{{ t('letters.left', { count: outcome.left }) }}</p>
    <p v-for="why in new Set(outcome.errors.map(({ error }) => error))" :key="why"><Words lang="en" :text="why" /></p>
  </div>
  <Panel :title="t('letters.title')" :request="letters.request" flush>
    <template v-if="session.may('deploy') && letters.data?.total" #actions>
      <v-btn v-if="runs(program)" variant="tonal" @click="sendAll">
        {{ t('letters.sendAll.button', { count: letters.data.total }) }}
      </v-btn>
      <v-btn variant="tonal" color="error" @click="removeAll">
        {{ t('letters.removeAll.button', { count: letters.data.total }) }}
      </v-btn>
    </template>
    <FieldGrid v-if="isFiltered || program.sums.dead_letters > 0">
      <FilterField name="cause" :label="t('letters.causeHas')" resets="offset" />
      <FilterField name="connector" :label="t('letters.connector')" resets="offset" />
      <TimeField v-model="from" :label="t('letters.from')" />
      <TimeField v-model="until" :label="t('letters.until')" />
    </FieldGrid>
    <Awaited :asked="letters">
      <Empty v-if="!letters.data!.kept" :text="t('letters.notKept')" />
      <Empty v-else-if="letters.data!.total === 0" :text="t(isFiltered ? 'letters.noneFits' : 'letters.none')" />
      <DataTable
        v-else
        name="dead-letters"
        :columns="columns"
        :details="exported"
        :pages="pages"
        :rows="letters.data!.entries"
      >
        <template #kept="{ row }"><Moment :time="row.timestamp" /></template>
        <template #way="{ row }">{{ wayOf(row) }}</template>
        <template #cause="{ row }"><Words lang="en" :text="row.error" /></template>
        <template #record="{ row }">
          <code class="beginning">{{ row.record ?? t('letters.noText') }}</code>
        </template>
        <template #actions="{ row }">
          <v-btn variant="text" color="primary" @click="opened = row.id">{{ t('letters.open') }}</v-btn>
        </template>
      </DataTable>
      <Pager :pagination="letters.data!.pagination" />
    </Awaited>
  </Panel>
</template>

<style scoped>
.beginning {
  display: -webkit-box;
  overflow: hidden;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 3;
}
.outcome {
  padding: 10px 16px;
  border-radius: 10px;
  background: rgba(var(--v-theme-info), 0.1);
  overflow-wrap: anywhere;
}
</style>
