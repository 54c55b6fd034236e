<!-- The table rows, partial matches and open windows of a pipeline, and its uploaded files. -->
<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { textOf } from '@/api/json';
import type { Shape } from '@/api/types';
import AskAgain from '@/controls/AskAgain.vue';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import { setQuery, useQuery } from '@/frame/address';
import Choice from '@/frame/components/Choice.vue';
import Empty from '@/frame/components/Empty.vue';
import Fields from '@/frame/components/Fields.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import type { ValueTypes } from '@/frame/values';
import FilesPanel from './FilesPanel.vue';
import { runs } from './runs';

interface Entry {
  stream: string;
  kind: 'row' | 'match' | 'window';
  key: unknown;
  deadline?: string;
  fields?: unknown;
  types?: ValueTypes;
  rows?: unknown[];
  row_count?: number;
  events?: { step: string; fields: object }[];
  event_count?: number;
}

const props = defineProps<{ program: Shape<'ProgramOverview'>; isOwn: boolean }>();
const stream = useQuery('stream');
const key = useQuery('key');
const after = useQuery('after');
const state = useAnswer(() =>
  runs(props.program)
    ? request('get', '/api/v1/pipelines/{id}/state', {
        path: { id: props.program.id },
        query: {
          stream: stream.value || undefined,
          key: key.value || undefined,
          after: after.value || undefined,
          limit: 50,
        },
      })
    : null,
);
const entries = computed(() => (state.data?.entries ?? []) as Entry[]);
// The response for one stream does not name the others.
const streamNames = shallowRef<string[]>([]);
watch(
  () => state.data,
  (page) => {
    if (page && !stream.value) streamNames.value = page.totals.map((each) => each.stream);
  },
);
const streams = computed(() =>
  [...new Set(['', ...streamNames.value, stream.value])].map((name) => ({
    value: name,
    title: name || t('pipelines.entries.all'),
  })),
);
const total = computed(() => (state.data?.totals ?? []).reduce((sum, each) => sum + each.count, 0));

const contentOf = (entry: Entry): unknown[] =>
  entry.events?.map(({ step, fields }) => ({ step, ...fields })) ?? entry.rows ?? [entry.fields];
const omitted = (entry: Entry): number => (entry.event_count ?? entry.row_count ?? 1) - contentOf(entry).length;
const columns = computed((): Column<Entry>[] => [
  { name: 'stream', title: t('pipelines.entries.stream') },
  { name: 'kind', title: t('pipelines.entries.kind') },
  { name: 'key', title: t('pipelines.entries.key'), value: (row) => textOf(row.key) },
  { name: 'deadline', title: t('pipelines.entries.deadline') },
  { name: 'content', title: t('pipelines.entries.content'), value: (row) => textOf(contentOf(row)) },
]);
</script>

<template>
  <Panel :title="t('pipelines.tabs.state')" :asked="state" flush>
    <!-- The filters are in the header, which also stays while a request is pending or has failed. -->
    <template v-if="runs(program)" #actions>
      <Choice
        class="filter"
        :model-value="stream"
        :label="t('pipelines.entries.stream')"
        :items="streams"
        @update:model-value="setQuery({ stream: $event, after: '' })"
      />
      <v-text-field
        class="filter"
        :model-value="key"
        :label="t('pipelines.entries.key')"
        hide-details
        @change="setQuery({ key: $event.target.value, after: '' })"
      />
      <AskAgain @click="state.reload" />
    </template>
    <Empty v-if="!runs(program)" :text="t('pipelines.entries.doesNotRun')" />
    <template v-else-if="state.data">
      <p class="muted px-4 pb-3" role="status">{{ t('pipelines.entries.total', { count: total }) }}</p>
      <p v-if="key && !total" class="px-4 pb-4"><Words :text="t('pipelines.entries.noSuchKey', { key })" /></p>
      <DataTable
        v-if="entries.length"
        name="state"
        :columns="columns"
        :rows="entries"
        :partial="total > entries.length"
      >
        <template #stream="{ row }">{{ row.stream }}</template>
        <template #kind="{ row }">{{ t(`pipelines.entries.kinds.${row.kind}`) }}</template>
        <template #key="{ row }">
          <router-link v-if="row.key !== null" :to="{ query: { key: textOf(row.key) } }"
            ><code>{{ textOf(row.key) }}</code></router-link
          >
        </template>
        <template #deadline="{ row }"><Moment v-if="row.deadline" :time="row.deadline" precise /></template>
        <template #content="{ row }">
          <Fields v-for="(fields, index) in contentOf(row)" :key="index" :fields="fields" :types="row.types" />
          <span v-if="omitted(row) > 0" class="muted">{{
            t('pipelines.entries.omitted', { count: omitted(row) })
          }}</span>
        </template>
      </DataTable>
      <div v-if="after || state.data.next" class="row pa-4">
        <v-btn v-if="after" variant="tonal" @click="after = ''">{{ t('pipelines.entries.first') }}</v-btn>
        <v-btn v-if="state.data.next" variant="tonal" @click="setQuery({ after: state.data.next }, true)">
          {{ t('pipelines.entries.next') }}
        </v-btn>
      </div>
    </template>
  </Panel>
  <FilesPanel :program="program" :is-own="isOwn" @replaced="state.reload" />
</template>

<style scoped>
.filter {
  flex: 0 1 200px;
  margin-top: 6px;
}
</style>
