<script setup lang="ts">
import { computed, ref, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import AskAgain from '@/controls/AskAgain.vue';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { formatBytes, formatNumber } from '@/frame/numbers';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import ScaleDialog from './ScaleDialog.vue';

const props = defineProps<{ program: Shape<'ProgramOverview'>; isOwn: boolean }>();
const session = useSession();
const id = computed(() => props.program.id);
const scaling = useAnswer(() => request('get', '/api/v1/pipelines/{id}/scaling', { path: { id: id.value } }));
watch(
  () => props.program,
  () => scaling.reload(),
);
const isScaling = ref(false);
type Row = NonNullable<NonNullable<typeof scaling.data>['tasks']>[number];
const hasWorkers = computed(() => scaling.data?.mode === 'independent' && Boolean(props.program.worker_id));
const isScalable = computed(() => hasWorkers.value || ['none', 'shuffle'].includes(scaling.data?.mode ?? ''));
const rows = computed((): Row[] => [...(scaling.data?.tasks ?? []), ...(scaling.data?.readers ?? [])]);
const occupied = computed(() => new Set(rows.value.flatMap((row) => row.worker_id ?? [])).size);
const columns = computed((): Column<Row>[] => [
  { name: 'task', title: t('pipelines.partitions.task'), value: (row) => row.name },
  ...(props.program.worker_id
    ? [{ name: 'worker', title: t('pipelines.partitions.worker'), value: (row: Row) => row.worker_id }]
    : []),
  { name: 'events', title: t('pipelines.numbers.events'), kind: 'number' },
  { name: 'share', title: t('pipelines.partitions.share'), kind: 'number' },
  { name: 'state', title: t('pipelines.partitions.state'), kind: 'number', value: (row) => row.state_bytes },
  ...(scaling.data?.mode === 'shuffle'
    ? [{ name: 'keys', title: t('pipelines.partitions.keys'), value: (row: Row) => row.top_keys }]
    : []),
]);
const percent = (share: number) => t('pipelines.partitions.percent', { value: Math.round(100 * share) });
const ifKnown = (value: number | null | undefined, format: (known: number) => string) =>
  value == null ? '–' : format(value);
</script>

<template>
  <Panel :title="t('pipelines.tabs.partitions')" :asked="scaling" flush>
    <template #actions>
      <v-btn v-if="isScalable && isOwn && session.may('deploy')" variant="tonal" @click="isScaling = true">
        {{ t('pipelines.scale.action') }}
      </v-btn>
      <AskAgain @click="scaling.reload" />
    </template>
    <template v-if="scaling.data">
      <div class="px-4 pb-3">
        <p>{{ t(`pipelines.partitions.modes.${scaling.data.mode}`, { tasks: scaling.data.partitions }) }}</p>
        <p v-if="hasWorkers">
          {{
            t('pipelines.partitions.workers', {
              occupied,
              wanted: scaling.data.workers || t('pipelines.partitions.all'),
            })
          }}
        </p>
        <p v-if="scaling.data.busiest_task">
          {{
            t('pipelines.partitions.busiest', {
              task: scaling.data.busiest_task,
              share: ifKnown(scaling.data.busiest_task_share, percent),
            })
          }}
        </p>
        <p v-if="scaling.data.degraded">
          {{ t('pipelines.partitions.degraded') }} <Words lang="en" :text="scaling.data.degraded" />
        </p>
        <p v-if="scaling.data.max_partitions">
          {{
            t('pipelines.partitions.automatic', {
              min: scaling.data.min_partitions ?? 1,
              max: scaling.data.max_partitions,
            })
          }}
          <Words lang="en" :text="scaling.data.reason" />
        </p>
        <p v-if="scaling.data.max_workers">
          {{
            t('pipelines.partitions.automaticWorkers', {
              min: scaling.data.min_workers ?? 1,
              max: scaling.data.max_workers,
            })
          }}
          <Words lang="en" :text="scaling.data.reason" />
        </p>
        <p v-if="scaling.data.last_change && scaling.data.last_change_at" class="muted">
          <Moment :time="scaling.data.last_change_at" />: <Words lang="en" :text="scaling.data.last_change" />
        </p>
      </div>
      <DataTable v-if="scaling.data.tasks" name="partitions" :columns="columns" :rows="rows">
        <template #task="{ row }">{{ row.name }}</template>
        <template #worker="{ row }">{{ row.worker_id ?? '–' }}</template>
        <template #events="{ row }">{{ ifKnown(row.events, formatNumber) }}</template>
        <template #share="{ row }">{{ ifKnown(row.share, percent) }}</template>
        <template #state="{ row }">{{ ifKnown(row.state_bytes, formatBytes) }}</template>
        <template #keys="{ row }">
          <div v-for="each in row.top_keys?.slice(0, 3)" :key="each.key">
            <code>{{ each.key }}</code> ≈ {{ formatNumber(each.events) }}
          </div>
        </template>
      </DataTable>
    </template>
  </Panel>
  <ScaleDialog
    v-if="isScaling && scaling.data"
    :scaling="scaling.data"
    @done="scaling.reload"
    @close="isScaling = false"
  />
</template>
