<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue';
import { useAnswer } from '@/api/answer';
import { asApiError, open, request, type ApiError } from '@/api/client';
import type { Shape } from '@/api/types';
import AskAgain from '@/controls/AskAgain.vue';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Empty from '@/frame/components/Empty.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { formatBytes, formatDuration } from '@/frame/numbers';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import RestoreDialog from './RestoreDialog.vue';
import { runs } from './runs';

const props = defineProps<{ program: Shape<'ProgramOverview'>; isOwn: boolean }>();
const session = useSession();
const parts = computed(() => ({ path: { id: props.program.id } }));
const saved = useAnswer(() => request('get', '/api/v1/pipelines/{id}/checkpoints', parts.value));
const state = computed(() => request('post', '/api/v1/pipelines/{id}/checkpoint', parts.value));
type Row = NonNullable<typeof saved.data>['checkpoints'][number];
const columns = computed((): Column<Row>[] => [
  { name: 'saved', title: t('pipelines.checkpoints.saved'), value: (row) => row.saved_at },
  { name: 'name', title: t('pipelines.checkpoints.name') },
  { name: 'size', title: t('pipelines.checkpoints.size'), kind: 'number', value: (row) => row.bytes },
]);
const isDownloading = ref(false);
const isRestoring = ref(false);
const error = shallowRef<ApiError>();

async function download(): Promise<void> {
  isDownloading.value = true;
  error.value = undefined;
  try {
    const link = document.createElement('a');
    link.href = URL.createObjectURL(await (await open(state.value)).blob());
    link.download = `${props.program.name}.state.json`;
    link.click();
    URL.revokeObjectURL(link.href);
  } catch (thrown) {
    error.value = asApiError(thrown);
  }
  isDownloading.value = false;
}
</script>

<template>
  <Panel :title="t('pipelines.tabs.checkpoints')" :asked="saved" flush>
    <template #actions><AskAgain @click="saved.reload" /></template>
    <template v-if="saved.data">
      <Empty v-if="!saved.data.kept" :text="t('pipelines.checkpoints.notKept')" />
      <Empty v-else-if="saved.data.checkpoints.length === 0" :text="t('pipelines.checkpoints.none')" />
      <template v-else>
        <p class="muted px-4 pb-3">
          {{ t('pipelines.checkpoints.lead') }}
          <template v-if="saved.data.unsaved_ms">
            {{ t('pipelines.checkpoints.unsaved', { time: formatDuration(saved.data.unsaved_ms) }) }}
          </template>
        </p>
        <DataTable name="checkpoints" :columns="columns" :rows="saved.data.checkpoints">
          <template #saved="{ row }"><Moment :time="row.saved_at" /></template>
          <template #name="{ row }"
            ><code>{{ row.name }}</code></template
          >
          <template #size="{ row }">{{ formatBytes(row.bytes) }}</template>
        </DataTable>
      </template>
    </template>
  </Panel>
  <Panel :title="t('pipelines.checkpoints.asFile')" :request="state">
    <div class="stack">
      <p class="muted">
        {{ t(runs(program) ? 'pipelines.checkpoints.fileLead' : 'pipelines.checkpoints.doesNotRun') }}
      </p>
      <Trouble v-if="error" :error="error" />
      <div v-if="runs(program)" class="row">
        <v-btn variant="tonal" :loading="isDownloading" @click="download">
          {{ t('pipelines.checkpoints.download') }}
        </v-btn>
        <v-btn v-if="session.may('deploy') && isOwn" variant="tonal" @click="isRestoring = true">
          {{ t('pipelines.restore.open') }}
        </v-btn>
      </div>
    </div>
  </Panel>
  <RestoreDialog v-if="isRestoring" :program="program" @done="saved.reload" @close="isRestoring = false" />
</template>
