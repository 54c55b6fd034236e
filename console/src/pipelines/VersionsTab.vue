<script setup lang="ts">
import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { PipelineOverview } from '@/api/types';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Badge from '@/frame/components/Badge.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';

const props = defineProps<{ details: PipelineOverview }>();
const versions = useAnswer(() =>
  request('get', '/api/v1/pipelines/{id}/versions', { path: { id: props.details.program.id } }),
);
watch(() => props.details.source_omitted?.changed_at ?? props.details.source, versions.reload);
type Row = NonNullable<typeof versions.data>['versions'][number];
const columns = computed((): Column<Row>[] => [
  { name: 'version', title: t('pipelines.versions.version') },
  { name: 'since', title: t('pipelines.versions.since'), value: (row) => row.created_at },
]);
const exported = computed((): Column<Row>[] => [{ name: 'current', title: t('pipelines.versions.current') }]);
</script>

<template>
  <Panel :title="t('pipelines.tabs.versions')" :asked="versions" flush>
    <template #actions>
      <v-btn :to="`/rules/${details.program.id}/versions`" variant="tonal">{{ t('pipelines.versions.compare') }}</v-btn>
    </template>
    <DataTable
      name="versions"
      :columns="columns"
      :details="exported"
      :rows="[...(versions.data?.versions ?? [])].reverse()"
    >
      <template #version="{ row }">
        {{ row.version }} <Badge v-if="row.current" tone="primary">{{ t('pipelines.versions.current') }}</Badge>
      </template>
      <template #since="{ row }"><Moment :time="row.created_at" dated /></template>
    </DataTable>
  </Panel>
</template>
