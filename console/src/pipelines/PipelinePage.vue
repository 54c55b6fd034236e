<script setup lang="ts">
import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive, useLivePipeline } from '@/api/live';
import ConnectorsOfPipeline from '@/connectors/ConnectorsOfPipeline.vue';
import HealthBadge from '@/frame/components/HealthBadge.vue';
import Page from '@/frame/components/Page.vue';
import Trouble from '@/frame/components/Trouble.vue';
import Words from '@/frame/components/Words.vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import LettersTab from '@/letters/LettersTab.vue';
import { openAlertsOf, withoutAlerts } from '@/shift/faults';
import Issues from '@/shift/Issues.vue';
import OpenAlerts from '@/shift/OpenAlerts.vue';
import { statusOf } from '@/shift/sentences';
import Causes from './Causes.vue';
import CheckpointsTab from './CheckpointsTab.vue';
import FlowTab from './FlowTab.vue';
import PartitionsTab from './PartitionsTab.vue';
import PipelineActions from './PipelineActions.vue';
import StateTab from './StateTab.vue';
import VerifyTab from './VerifyTab.vue';
import VersionsTab from './VersionsTab.vue';

const props = defineProps<{ id: string; tab?: string }>();
// The address may name it by its name, too.
const pipeline = useAnswer(() => request('get', '/api/v1/pipelines/{id}', { path: { id: props.id } }));
const details = useLivePipeline(() => pipeline.data?.id);
const program = computed(() => details.value && withoutAlerts(details.value.program));
const live = useLive();
/** The tenant's issues, and those of the pipeline that `Causes` does not show. */
const issues = computed(() => [
  ...(live.overview?.faults.issues ?? []).filter(({ pipeline_id }) => !pipeline_id),
  ...(program.value?.issues ?? []).filter(
    ({ cause: { code } }) => code !== 'dead_letters' && code !== program.value?.cause?.code,
  ),
]);
// Another user has removed it, which the server then says.
watch(details, (now) => now || pipeline.reload());
const tabs = ['', 'state', 'connectors', 'letters', 'checkpoints', 'verify', 'partitions', 'versions'];
</script>

<template>
  <Page
    :title="pipeline.data?.name ?? t('pipelines.titles.one')"
    :back="{ to: '/pipelines', text: t('pipelines.titles.list') }"
  >
    <template v-if="pipeline.data" #title>{{ pipeline.data.name }}</template>
    <template v-if="program" #lead>
      <p data-test="status">
        <HealthBadge :pipeline="program" class="mr-2" />
        <span v-if="program.health === 'paused'">{{ t('pipelines.isPaused') }}</span>
        <Words v-else-if="!live.isStale" v-bind="statusOf(details!.program)" />
        <span v-if="program.worker_id"> · {{ t('pipelines.on', { worker: program.worker_id }) }}</span>
        <OpenAlerts v-bind="openAlertsOf(details!.program)" :pipeline="program.id" class="ml-3" />
      </p>
      <p v-if="pipeline.data?.read_only">{{ t('pipelines.ofAdministration') }}</p>
    </template>
    <template v-if="program" #actions>
      <PipelineActions :program="program" :is-own="!pipeline.data?.read_only" />
    </template>
    <Trouble v-if="pipeline.error" :error="pipeline.error" :retry="pipeline.reload" />
    <p v-else-if="!details" class="muted" role="status">{{ t('frame.loading') }}</p>
    <div v-if="details && pipeline.data" :key="pipeline.data.id" class="stack">
      <Causes :programs="[details.program]" alone />
      <Issues :issues="issues" :omitted="details.program.issue_count - details.program.issues.length" />
      <nav class="tabs" :aria-label="t('pipelines.parts')">
        <router-link v-for="name in tabs" :key="name" :to="`/pipelines/${encodeURIComponent(id)}${name && `/${name}`}`">
          {{ t(`pipelines.tabs.${name || 'flow'}`) }}
          <template v-if="name === 'letters' && details.program.sums.dead_letters > 0">
            ({{ formatNumber(details.program.sums.dead_letters) }})
          </template>
        </router-link>
      </nav>
      <ConnectorsOfPipeline v-if="tab === 'connectors'" :details="details" />
      <StateTab v-else-if="tab === 'state'" :program="details.program" :is-own="!pipeline.data.read_only" />
      <LettersTab v-else-if="tab === 'letters'" :program="details.program" :is-own="!pipeline.data.read_only" />
      <CheckpointsTab v-else-if="tab === 'checkpoints'" :program="details.program" :is-own="!pipeline.data.read_only" />
      <VerifyTab v-else-if="tab === 'verify'" :program="details.program" />
      <PartitionsTab v-else-if="tab === 'partitions'" :program="details.program" :is-own="!pipeline.data.read_only" />
      <VersionsTab v-else-if="tab === 'versions'" :details="details" />
      <FlowTab v-else :details="details" />
    </div>
  </Page>
</template>

<style scoped>
.tabs {
  display: flex;
  flex-wrap: wrap;
  border-bottom: 1px solid var(--line);
}
.tabs a {
  margin-bottom: -1px;
  padding: 8px 14px;
  border-bottom: 2px solid transparent;
  color: var(--muted);
  font-weight: 500;
  text-decoration: none;
}
.tabs a[aria-current='page'] {
  border-color: currentColor;
  color: rgb(var(--v-theme-primary));
}
</style>
