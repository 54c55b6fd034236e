<script setup lang="ts">
import { request } from '@/api/client';
import type { PipelineOverview } from '@/api/types';
import Empty from '@/frame/components/Empty.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';
import { runs } from '@/pipelines/runs';
import ConnectorTable from './ConnectorTable.vue';
import SplitTable from './SplitTable.vue';

defineProps<{ details: PipelineOverview }>();
</script>

<template>
  <div class="stack">
    <Panel
      :title="t('connectors.titles.page')"
      :request="request('get', '/api/v1/overview/{id}', { path: { id: details.program.id } })"
      flush
    >
      <ConnectorTable v-if="runs(details.program)" :pipelines="[details]" alone />
      <Empty v-else :text="t('connectors.doesNotRun')" />
    </Panel>
    <SplitTable v-if="runs(details.program)" :sources="details.sources" />
  </div>
</template>
