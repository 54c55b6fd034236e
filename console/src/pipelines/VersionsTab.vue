<script setup lang="ts">
import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { PipelineOverview } from '@/api/types';
import DataTable from '@/controls/DataTable.vue';
import Badge from '@/frame/components/Badge.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';

const props = defineProps<{ details: PipelineOverview }>();
const versions = useAnswer(() =>
  request('get', '/api/v1/pipelines/{id}/versions', { path: { id: props.details.program.id } }),
);
watch(() => props.details.source, versions.reload);
const columns = computed(() => ['version', 'since'].map((name) => ({ name, title: t(`pipelines.versions.${name}`) })));
</script>

<template>
  <Panel :title="t('pipelines.tabs.versions')" :asked="versions" flush>
    <template #actions>
      <v-btn :to="`/rules/${details.program.id}/versions`" variant="tonal">{{ t('pipelines.versions.compare') }}</v-btn>
    </template>
    <DataTable :columns="columns" :rows="[...(versions.data?.versions ?? [])].reverse()">
      <template #version="{ row }">
        {{ row.version }} <Badge v-if="row.current" tone="primary">{{ t('pipelines.versions.current') }}</Badge>
      </template>
      <template #since="{ row }"><Moment :time="row.created_at" dated /></template>
    </DataTable>
  </Panel>
</template>
