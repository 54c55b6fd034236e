<!-- The latest moves and failovers, the newest first. -->
<script setup lang="ts">
import { computed, ref, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import { offsetPages } from '@/controls/pages';
import { followWhile } from '@/controls/follow';
import Badge, { type Tone } from '@/frame/components/Badge.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { formatDuration } from '@/frame/numbers';
import { t } from '@/frame/texts';

const shownMax = 20;
const tones: Record<string, Tone> = { completed: 'success', failed: 'error' };

/** `status` is the latest one of the cluster: with each new one the moves are asked for again. */
const props = defineProps<{ status: unknown }>();
// The route has the oldest first.
const offset = ref(0);
const moves = useAnswer(() =>
  request('get', '/api/v1/cluster/migrations', { query: { offset: offset.value, limit: shownMax } }),
);
watch(
  () => moves.data?.total,
  (total) => total !== undefined && (offset.value = Math.max(0, total - shownMax)),
);
watch(() => props.status, moves.reload);
const stateOf = (status: string) => status.split(':')[0];
followWhile(moves, (now) => now.migrations.some(({ status }) => !tones[stateOf(status)]));

const rows = computed(() => [...(moves.data?.migrations ?? [])].reverse());
type Row = (typeof rows.value)[number];
const columns = computed((): Column<Row>[] => [
  { name: 'name', title: t('cluster.pipeline'), value: (row) => row.pipeline_name },
  { name: 'from', title: t('cluster.moves.from'), value: (row) => row.source_worker },
  { name: 'to', title: t('cluster.moves.to'), value: (row) => row.target_worker },
  { name: 'reason', title: t('cluster.moves.reason') },
  { name: 'state', title: t('cluster.state'), value: (row) => row.status },
  { name: 'time', title: t('cluster.moves.time'), kind: 'number', value: (row) => row.elapsed_ms / 1000 },
]);
const pages = offsetPages(
  (query) => request('get', '/api/v1/cluster/migrations', { query }),
  (page) => page.migrations,
);
</script>

<template>
  <Panel :title="t('cluster.moves.title')" :asked="moves" flush>
    <p class="px-4 pb-3 muted">{{ t('cluster.moves.shown', { shown: rows.length, count: moves.data!.total }) }}</p>
    <DataTable
      v-if="rows.length"
      name="migrations"
      :columns="columns"
      :pages="pages"
      :rows="rows"
      :key-of="(row) => row.id"
    >
      <template #name="{ row }">{{ row.pipeline_name }}</template>
      <template #from="{ row }">{{ row.source_worker }}</template>
      <template #to="{ row }">{{ row.target_worker }}</template>
      <template #reason="{ row }">{{ t(`cluster.moves.reasons.${row.reason}`) }}</template>
      <template #state="{ row }">
        <Badge :tone="tones[stateOf(row.status)] ?? 'info'">{{
          t(`cluster.moves.states.${stateOf(row.status)}`)
        }}</Badge>
        <div><Words lang="en" :text="row.status.slice(stateOf(row.status).length + 2)" /></div>
      </template>
      <template #time="{ row }">{{ formatDuration(row.elapsed_ms) }}</template>
    </DataTable>
  </Panel>
</template>
