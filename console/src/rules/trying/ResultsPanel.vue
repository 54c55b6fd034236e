<!-- What the program in the editor makes of the sample, anew whenever the author pauses. -->
<script setup lang="ts">
import { computed } from 'vue';
import { request } from '@/api/client';
import ExportButton from '@/controls/ExportButton.vue';
import Empty from '@/frame/components/Empty.vue';
import Panel from '@/frame/components/Panel.vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import OutputList from './OutputList.vue';
import { outputsOf } from './outputs';
import RunSummary from './RunSummary.vue';
import type { Sample } from './sample';
import StoppedRows from './StoppedRows.vue';
import { useTrial, withoutBulk } from './trial';
import { useUploads, withUploads } from './uploads';

const props = defineProps<{ source: string; sample?: Sample }>();
const uploads = useUploads();
const run = useTrial(() =>
  request('post', '/api/v1/sandbox/run', withUploads(uploads(), { source: props.source, ...props.sample })),
);
const outputs = computed(() => (run.data ? outputsOf(run.data) : []));
const columns = computed(() => [
  { name: 'name', title: t('rules.stream') },
  { name: 'rows_in', title: t('rules.results.in') },
  { name: 'rows_out', title: t('rules.results.out') },
]);
</script>

<template>
  <Panel :title="t('rules.results.title')" :asked="run" :request="withoutBulk(run.request)" :aria-busy="run.loading">
    <template #actions>
      <span v-if="run.loading && run.data" class="muted">{{ t('rules.results.running') }}</span>
    </template>
    <Empty v-if="!sample && run.data?.ok" :text="t('rules.results.noSample')" />
    <div v-else-if="run.data" class="stack">
      <RunSummary :run="run.data" />
      <template v-if="run.data.ok">
        <StoppedRows
          v-if="sample && !outputs.length && !run.loading"
          :run="run.data"
          :source="source"
          :sample="sample"
        />
        <v-table>
          <thead>
            <tr>
              <th>{{ t('rules.stream') }}</th>
              <th class="text-right">{{ t('rules.results.in') }}</th>
              <th class="text-right">{{ t('rules.results.out') }}</th>
            </tr>
          </thead>
          <tbody>
            <tr v-for="stream in run.data.streams" :key="stream.name">
              <td class="name">{{ stream.name }}</td>
              <td class="number">{{ formatNumber(stream.rows_in) }}</td>
              <td class="number">{{ formatNumber(stream.rows_out) }}</td>
            </tr>
          </tbody>
        </v-table>
        <ExportButton name="streams" class="mt-n3" :columns="columns" :rows="run.data.streams" />
        <OutputList :outputs="outputs" :partial="run.data.truncated" />
        <p class="muted">{{ t('rules.results.fromEmpty') }}</p>
      </template>
    </div>
  </Panel>
</template>

<style scoped>
.name {
  overflow-wrap: anywhere;
}
</style>
