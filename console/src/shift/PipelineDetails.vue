<!-- What an operator on shift may want to know of a pipeline without leaving the page. -->
<script setup lang="ts">
import { computed } from 'vue';
import { request } from '@/api/client';
import { membersOf, textOf } from '@/api/json';
import { useLivePipeline } from '@/api/live';
import ResultTables from '@/controls/results/ResultTables.vue';
import Command from '@/frame/components/Command.vue';
import Words from '@/frame/components/Words.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import type { ValueTypes } from '@/frame/values';
import Figures from './Figures.vue';

const props = defineProps<{ id: string }>();
const session = useSession();
const all = useLivePipeline(() => props.id);

const time = (value: unknown) => (typeof value === 'string' ? formatTime(value) : '');
const pairs = (value: unknown) =>
  membersOf(value)
    .map(([name, each]) => `${name}: ${textOf(each)}`)
    .join(', ');
const state = (value: unknown) => t(`shift.states.${value}`);

const tables = computed(() => ({
  streams: (all.value?.streams ?? []).map((row) => ({
    stream: row.name,
    rowsIn: row.rows_in,
    rowsOut: row.rows_out,
    results: row.outputs,
    rowsKept: row.state_rows,
    time: time(row.stream_time),
    heldBy: row.held_back_by,
    counted: pairs(row.counters),
  })),
  sources: (all.value?.sources ?? []).map((row) => ({
    from: row.connector || t('shift.details.api'),
    messages: row.messages,
    waiting: row.waiting,
    lastMessage: time(row.last_message),
    state: state(row.state),
    since: time(row.since),
  })),
  sinks: (all.value?.sinks ?? []).map((row) => ({
    to: row.connector,
    sent: row.rows_sent,
    waiting: row.rows_waiting,
    refused: row.rows_refused,
    retries: row.retries,
    state: row.trouble ?? state(row.state),
  })),
}));
type Line = { event_type: string; timestamp: string; data: unknown; types?: ValueTypes };
const results = computed(() =>
  ((all.value?.program.results ?? []) as Line[]).map(({ data, ...rest }) => ({ ...rest, fields: data })),
);
const firstEvent = computed(() =>
  request('post', '/api/v1/pipelines/{id}/events', {
    path: { id: props.id },
    body: { event_type: 'Reading', fields: { machine: 'press', celsius: 95 } },
  }),
);
</script>

<template>
  <div class="stack" data-test="details">
    <p v-if="!all" class="muted">{{ t('frame.loading') }}</p>
    <template v-else>
      <div class="row">
        <v-btn size="small" variant="tonal" :to="{ path: '/alerts', query: { pipeline: id } }">{{
          t('shift.details.alerts')
        }}</v-btn>
        <v-btn size="small" variant="tonal" :to="`/pipelines/${id}`">{{ t('shift.details.page') }}</v-btn>
      </div>
      <Figures v-for="(rows, name) in tables" :key="name" :title="t(`shift.details.${name}`)" :rows="rows" />
      <p v-if="all.pagination.has_more" class="muted">
        {{ t('shift.details.someStreams', { shown: all.streams.length, total: all.pagination.total }) }}
      </p>
      <div v-if="results.length">
        <h4>{{ t('shift.details.results') }}</h4>
        <ResultTables :results="results" :partial="all.program.sums.results > results.length" />
      </div>
      <p v-if="all.program.sums.dead_letters"><Words :text="t('shift.details.deadLetters', { id })" /></p>
      <div v-if="all.notes.length">
        <h4>{{ t('shift.details.notes') }}</h4>
        <ul lang="en" class="pl-4">
          <li v-for="(note, index) in all.notes" :key="index"><Words :text="note" /></li>
        </ul>
      </div>
      <div v-if="all.program.sums.events === 0 && all.program.health === 'silent' && session.may('inject')">
        <h4>{{ t('shift.details.send') }}</h4>
        <Command :request="firstEvent" />
      </div>
      <div>
        <h4>{{ t('shift.details.source') }}</h4>
        <router-link v-if="all.source_omitted" :to="`/rules/${id}`">{{ t('shift.details.openSource') }}</router-link>
        <pre v-else class="block" tabindex="0">{{ all.source }}</pre>
      </div>
    </template>
  </div>
</template>

<style scoped>
h4 {
  margin-bottom: 4px;
  font-size: 0.875rem;
  font-weight: 600;
}
pre {
  max-height: 320px;
}
</style>
