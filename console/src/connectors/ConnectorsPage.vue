<!-- Each pipeline has to be asked by itself. That is done when one changes its health, not with each tick. -->
<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue';
import { asApiError, request, send, type ApiError } from '@/api/client';
import type { PipelineOverview } from '@/api/types';
import AskAgain from '@/controls/AskAgain.vue';
import Pager from '@/controls/Pager.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import { overviewPages, useOverviewPage } from '@/pipelines/overview-page';
import { runs } from '@/pipelines/runs';
import ConnectorTable from './ConnectorTable.vue';

const { asked, overview } = useOverviewPage();
const running = computed(() => overview.value?.programs.filter(runs));
const requestOf = ({ id }: { id: string }) =>
  request('get', '/api/v1/overview/{id}', { path: { id }, query: { limit: 1 } });
const requests = computed(() => running.value?.map(requestOf));
const found = shallowRef<{ pipelines: PipelineOverview[]; ms: number }>();
const error = shallowRef<ApiError>();
const round = ref(0);

watch(
  [() => running.value?.map(({ id, health }) => `${id} ${health}`).join(), round],
  async (_now, _before, onCleanup) => {
    if (!requests.value) return;
    const control = new AbortController();
    onCleanup(() => control.abort());
    const pipelines: PipelineOverview[] = [];
    try {
      for (const each of requests.value) pipelines.push(await send(each, control.signal));
      found.value = { pipelines, ms: Date.now() };
      error.value = undefined;
    } catch (thrown) {
      if (!control.signal.aborted) error.value = asApiError(thrown);
    }
  },
  { immediate: true },
);

async function* all(signal: AbortSignal) {
  for await (const programs of overviewPages(signal)) {
    for (const program of programs.filter(runs)) yield [await send(requestOf(program), signal)];
  }
}
</script>

<template>
  <Page :title="t('connectors.titles.page')" :lead="t('connectors.lead')">
    <Panel :title="t('connectors.ofRunning')" :asked="asked" :request="requests?.length ? requests : undefined" flush>
      <template #actions>
        <span v-if="found" class="muted">{{ t('connectors.asOf', { time: formatTime(found.ms) }) }}</span>
        <AskAgain @click="round++" />
      </template>
      <Trouble v-if="error" :error="error" :retry="() => round++" class="ma-4 mt-0" />
      <p v-else-if="!found" class="muted pa-4" role="status">{{ t('frame.loading') }}</p>
      <ConnectorTable v-if="found" :pipelines="found.pipelines" :all="all" />
      <Pager v-if="overview" :pagination="overview.pagination" />
    </Panel>
  </Page>
</template>
