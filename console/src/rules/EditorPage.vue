<!-- Finds the pipeline that the address names; the workbench begins anew for each. -->
<script setup lang="ts">
import { computed } from 'vue';
import Page from '@/frame/components/Page.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { t } from '@/frame/texts';
import { newPipeline } from './drafts';
import { usePipeline, useVersions } from './pipelines';
import Workbench from './Workbench.vue';

const props = defineProps<{ id: string }>();
const deployedId = () => (props.id === newPipeline ? '' : props.id);
const pipeline = usePipeline(deployedId);
const versions = useVersions(deployedId);
const running = computed(() => versions.data?.versions.at(-1));
const error = computed(() => pipeline.error ?? versions.error);
const retry = () => Promise.all([pipeline.reload(), versions.reload()]);
</script>

<template>
  <Workbench v-if="id === newPipeline" />
  <Workbench
    v-else-if="pipeline.data && running"
    :key="pipeline.data.id"
    :pipeline="pipeline.data"
    :running="running"
    @deployed="versions.reload()"
  />
  <Page v-else :title="t('rules.titles.editor')" :back="{ to: '/rules', text: t('rules.titles.list') }">
    <Trouble v-if="error" :error="error" :retry="retry" />
    <p v-else class="muted" role="status">{{ t('frame.loading') }}</p>
  </Page>
</template>
