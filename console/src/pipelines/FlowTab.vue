<!-- What goes through a pipeline, and how much. -->
<script setup lang="ts">
import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { PipelineOverview } from '@/api/types';
import { useQuery } from '@/frame/address';
import Empty from '@/frame/components/Empty.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import Graph from './graph/Graph.vue';
import RateChart from './RateChart.vue';
import { useRates } from './rates';
import { runs } from './runs';
import SamplePanel from './SamplePanel.vue';
import SumTiles from './SumTiles.vue';

const props = defineProps<{ details: PipelineOverview }>();
const program = computed(() => props.details.program);
const parts = computed(() => ({ path: { id: program.value.id } }));
const overview = computed(() => request('get', '/api/v1/overview/{id}', parts.value));
const stream = useQuery('stream');

const topology = useAnswer(() =>
  runs(program.value) ? request('get', '/api/v1/pipelines/{id}/topology', parts.value) : null,
);
watch(
  [() => props.details.source_omitted?.changed_at ?? props.details.source, () => program.value.health === 'starting'],
  topology.reload,
);

const rates = useRates(() => {
  const time = program.value.numbers_of;
  return props.details.streams.flatMap(({ name, rows_in, rows_out }) => [
    { name: `in ${name}`, value: rows_in, time },
    { name: `out ${name}`, value: rows_out, time },
  ]);
});
</script>

<template>
  <SumTiles :program="program" />
  <Panel
    :title="t('pipelines.graph.title')"
    :asked="topology"
    :request="[topology.request ?? [], overview].flat()"
    flush
  >
    <Graph v-if="topology.data" v-model="stream" :topology="topology.data" :details="details" :rates="rates" />
    <Empty v-else :text="t('pipelines.graph.doesNotRun')" />
  </Panel>
  <SamplePanel v-if="stream && runs(program)" :id="program.id" :stream="stream" @close="stream = ''" />
  <RateChart :id="program.id" />
  <Panel v-if="details.notes.length" :title="t('pipelines.notes')" :request="overview">
    <p v-for="(note, index) in details.notes" :key="index" class="note"><Words lang="en" :text="note" /></p>
  </Panel>
</template>

<style scoped>
.note {
  overflow-wrap: anywhere;
}
</style>
