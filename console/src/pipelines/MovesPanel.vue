<!-- Pipelines that go to another server or have gone. Without any, and in a cluster, there is nothing to see. -->
<script setup lang="ts">
import { computed } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import { offsetPages } from '@/controls/pages';
import { followWhile } from '@/controls/follow';
import Badge from '@/frame/components/Badge.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { confirmAndSend } from '@/frame/dialogs';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';

const session = useSession();
const moves = useAnswer(() => request('get', '/api/v1/moves', { query: { limit: 1000 } }));
type Row = Shape<'Move'>;
const columns = computed((): Column<Row>[] => [
  { name: 'name', title: t('pipelines.titles.one') },
  { name: 'to', title: t('pipelines.move.to'), value: (row) => row.to ?? t('pipelines.moves.here') },
  { name: 'state', title: t('pipelines.state') },
  { name: 'begun', title: t('pipelines.moves.begun'), value: (row) => row.created_at },
  { name: 'actions', title: t('controls.actions'), kind: 'actions' },
]);
const exported = computed((): Column<Row>[] => [{ name: 'error', title: t('controls.export.columns.details') }]);
const pages = offsetPages(
  (query) => request('get', '/api/v1/moves', { query }),
  (page) => page.moves,
);

followWhile(moves, (now) => now.moves.some((move) => move.under_way));

/** Its events are sent after it. */
const forwards = (move: Shape<'Move'>) => move.state === 'confirmed' || move.state === 'released';

async function end(move: Shape<'Move'>): Promise<void> {
  const kind = forwards(move) ? 'forget' : 'cancel';
  await confirmAndSend(request('delete', '/api/v1/moves/{id}', { path: { id: move.id } }), {
    title: t(`pipelines.moves.${kind}.action`),
    text: t(`pipelines.moves.${kind}.effect`, { name: move.name, to: move.to }),
    action: t(`pipelines.moves.${kind}.action`),
    danger: forwards(move),
  });
  await moves.reload();
}
</script>

<template>
  <Panel v-if="moves.data?.moves.length" :title="t('pipelines.moves.title')" :asked="moves" flush>
    <DataTable
      name="moves"
      :columns="columns"
      :details="exported"
      :pages="pages"
      :rows="moves.data.moves"
      :key-of="(row) => row.id"
    >
      <template #name="{ row }">{{ row.name }}</template>
      <template #to="{ row }">{{ row.to ?? t('pipelines.moves.here') }}</template>
      <template #state="{ row }">
        <Badge :tone="row.error ? 'warning' : row.under_way ? 'info' : 'secondary'">
          {{ t(`pipelines.moves.states.${row.state}`) }}
        </Badge>
        <div v-if="row.error"><Words lang="en" :text="row.error" /></div>
        <div v-for="note in row.notes" :key="note" class="muted"><Words lang="en" :text="note" /></div>
      </template>
      <template #begun="{ row }"><Moment :time="row.created_at" /></template>
      <template #actions="{ row }">
        <v-btn
          v-if="session.may('deploy') && (forwards(row) || row.state === 'leaving')"
          variant="text"
          @click="end(row)"
        >
          {{ t(`pipelines.moves.${forwards(row) ? 'forget' : 'cancel'}.action`) }}
        </v-btn>
      </template>
    </DataTable>
  </Panel>
</template>
