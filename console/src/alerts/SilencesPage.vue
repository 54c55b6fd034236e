<script setup lang="ts">
import { mdiBellOffOutline, mdiPlus } from '@mdi/js';
import { computed, ref } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Empty from '@/frame/components/Empty.vue';
import Moment from '@/frame/components/Moment.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import { confirmAndSend, notify } from '@/frame/dialogs';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import type { Silence } from './alert';
import AlertTabs from './AlertTabs.vue';
import { subjectOf } from './changes';
import { usePipelineItems } from './choices';
import { columnsOf } from './exports';
import { followAlerts } from './revision';
import SilenceDialog from './SilenceDialog.vue';

const session = useSession();
const asked = useAnswer(() => request('get', '/api/v1/silences'));
followAlerts(asked);
const isAdding = ref(false);

const pipelines = usePipelineItems(() => '');
const pipelineOf = ({ pipeline_id }: Silence) =>
  pipelines.value.find(({ value }) => value === pipeline_id)?.title ?? pipeline_id;
const columns = computed<Column<Silence>[]>(() => [
  ...columnsOf('rule', 'key'),
  { name: 'pipeline', title: t('alerts.pipeline'), value: pipelineOf },
  ...columnsOf('expires_at', 'created_by', 'comment'),
  ...(session.may('deploy')
    ? [{ name: 'actions', title: t('alerts.unsilence.action'), kind: 'actions' as const }]
    : []),
]);

async function end(silence: Silence): Promise<void> {
  const answer = await confirmAndSend(request('delete', '/api/v1/silences/{id}', { path: { id: silence.id } }), {
    title: t('alerts.unsilence.title', { subject: subjectOf(silence) }),
    text: t('alerts.unsilence.effect'),
    action: t('alerts.unsilence.action'),
  });
  if (answer?.pending_workers) notify(t('alerts.silence.pending', { count: answer.pending_workers }));
  else if (answer) notify(t('alerts.unsilence.done'));
  await asked.reload();
}
</script>

<template>
  <Page :title="t('alerts.titles.silences')">
    <template #actions><AlertTabs /></template>
    <Panel :title="t('alerts.silence.active')" :asked="asked" flush>
      <template v-if="session.may('deploy')" #actions>
        <v-btn color="primary" :prepend-icon="mdiPlus" @click="isAdding = true">{{ t('alerts.silence.title') }}</v-btn>
      </template>
      <DataTable
        v-if="asked.data!.silences.length"
        name="silences"
        :columns="columns"
        :rows="asked.data!.silences"
        :key-of="(row) => row.id"
      >
        <template #rule="{ row }">{{ row.rule }}</template>
        <template #key="{ row }">{{ row.key || t('alerts.search.all') }}</template>
        <template #pipeline="{ row }">{{ pipelineOf(row) ?? t('alerts.search.all') }}</template>
        <template #expires_at="{ row }"><Moment :time="row.expires_at" dated class="text-wrap" /></template>
        <template #created_by="{ row }">{{ row.created_by }}</template>
        <template #comment="{ row }">{{ row.comment || '–' }}</template>
        <template #actions="{ row }">
          <v-btn variant="tonal" :aria-label="`${t('alerts.unsilence.action')}: ${subjectOf(row)}`" @click="end(row)">{{
            t('alerts.unsilence.action')
          }}</v-btn>
        </template>
      </DataTable>
      <Empty v-else :icon="mdiBellOffOutline" :text="t('alerts.silence.none')" />
    </Panel>
    <SilenceDialog v-if="isAdding" @done="asked.reload" @close="isAdding = false" />
  </Page>
</template>
