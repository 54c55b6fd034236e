<script setup lang="ts">
import { computed } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import AskAgain from '@/controls/AskAgain.vue';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Empty from '@/frame/components/Empty.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { formatDuration, formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';

const props = defineProps<{ program: Shape<'ProgramOverview'> }>();
const report = useAnswer(() =>
  request('post', '/api/v1/pipelines/{id}/verify', { path: { id: props.program.id }, body: { limit: 100 } }),
);
type Report = NonNullable<typeof report.data>;
const text = (key: string, values?: Parameters<typeof t>[1]) => t(`pipelines.verify.${key}`, values);
const senderColumns = computed((): Column<Report['senders'][number]>[] => [
  { name: 'sender', title: text('sender') },
  { name: 'late', title: text('late'), value: (row) => row.late_ms },
  { name: 'early', title: text('early'), value: (row) => row.early_ms },
  { name: 'alerts', title: text('affected'), kind: 'number' },
]);
const alertColumns = computed((): Column<Report['alerts'][number]>[] => [
  { name: 'kind', title: text('kind'), value: (row) => text(`kinds.${row.kind}`) },
  { name: 'timestamp', title: text('time') },
  { name: 'alert', title: text('alert'), value: (row) => `${row.event_type} ${row.text}` },
  { name: 'causes', title: text('causes'), value: (row) => row.causes.map(causeText).join('; ') },
]);

const eventsText = (count: number, ms: number) =>
  count > 0 ? text('events', { count, offset: formatDuration(ms) }) : '';

function causeText({ event_type, sender, offset_ms }: Report['alerts'][number]['causes'][number]): string {
  const offset = formatDuration(Math.abs(offset_ms));
  return text(offset_ms < 0 ? 'wasLate' : 'wasAhead', { event_type, sender, offset });
}

const differing = computed(() =>
  report.data ? report.data.missed_count + report.data.false_count + report.data.changed_count : 0,
);
</script>

<template>
  <Panel :title="t('pipelines.tabs.verify')" :asked="report">
    <template #actions><AskAgain @click="report.reload" /></template>
    <div v-if="report.data" class="stack" data-test="verification">
      <Empty v-if="!report.data.from || !report.data.until" :text="text('noEvents')" />
      <template v-else>
        <p>
          {{
            text(report.data.verified ? 'verified' : 'differs', {
              same: report.data.same_count,
              missed: report.data.missed_count,
              false: report.data.false_count,
              changed: report.data.changed_count,
            })
          }}
        </p>
        <p class="muted">
          {{
            text('period', {
              count: report.data.events,
              from: formatTime(report.data.from),
              until: formatTime(report.data.until),
            })
          }}
        </p>
      </template>
      <template v-if="report.data.recommendation">
        <h3>{{ text('recommendation') }}</h3>
        <p v-for="(edit, i) in report.data.recommendation.edits" :key="i">
          <Words :text="text(edit.stream ? 'setIn' : 'add', edit)" />
        </p>
        <p>
          {{
            text(report.data.recommendation.remaining > 0 ? 'remaining' : 'proven', {
              remaining: report.data.recommendation.remaining,
              differing,
            })
          }}
          <template v-if="report.data.recommendation.side_effects > 0">
            {{ text('sideEffects', { count: report.data.recommendation.side_effects }) }}
          </template>
        </p>
      </template>
      <p v-else-if="differing > 0">{{ text('noRemedy') }}</p>
      <p v-for="note in report.data.notes" :key="note" class="muted"><Words :text="note" lang="en" /></p>
    </div>
  </Panel>
  <Panel v-if="report.data?.senders.length" :title="text('senders')" flush>
    <DataTable name="senders" :columns="senderColumns" :rows="report.data.senders">
      <template #sender="{ row }">{{ row.sender }}</template>
      <template #alerts="{ row }">{{ formatNumber(row.alerts) }}</template>
      <template #late="{ row }">{{ eventsText(row.late_events, row.late_ms) }}</template>
      <template #early="{ row }">{{ eventsText(row.early_events, row.early_ms) }}</template>
    </DataTable>
    <p v-if="report.data.sender_count > report.data.senders.length" class="muted pa-4">
      {{ text('more', { count: report.data.sender_count - report.data.senders.length }) }}
    </p>
  </Panel>
  <Panel v-if="report.data?.alerts.length" :title="text('differences')" flush>
    <DataTable name="differences" :columns="alertColumns" :rows="report.data.alerts">
      <template #kind="{ row }">{{ text(`kinds.${row.kind}`) }}</template>
      <template #alert="{ row }">{{ row.event_type }} {{ row.text }}</template>
      <template #causes="{ row }">
        <p v-for="(cause, i) in row.causes" :key="i">{{ causeText(cause) }}</p>
      </template>
      <template #timestamp="{ row }"><Moment :time="row.timestamp" /></template>
    </DataTable>
    <p v-if="differing > report.data.alerts.length" class="muted pa-4">
      {{ text('more', { count: differing - report.data.alerts.length }) }}
    </p>
  </Panel>
</template>
