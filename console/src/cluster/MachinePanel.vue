<!-- A worker with the pipelines of all tenants that it runs. -->
<script setup lang="ts">
import { computed, shallowRef } from 'vue';
import { request } from '@/api/client';
import type { Answer, Shape } from '@/api/types';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Badge from '@/frame/components/Badge.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { confirmAndSend, notify } from '@/frame/dialogs';
import { formatNumber } from '@/frame/numbers';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import MigrateDialog from './MigrateDialog.vue';

type Placed = Answer<'get', '/api/v1/cluster/status'>['pipelines'][number];

/** The question stays open for so long at most; the draining goes on. */
const drainWaitSeconds = 20;
const tones = { ready: 'success', draining: 'info', unhealthy: 'error' } as const;

const props = defineProps<{
  worker: Shape<'Worker'>;
  pipelines: Placed[];
  /** Workers that could take its pipelines. */
  others: string[];
  tenantName: (id: string) => string;
}>();
const emit = defineEmits<{ changed: [] }>();
const session = useSession();
const path = computed(() => ({ id: props.worker.id }));
const columns = computed((): Column<Placed>[] => [
  { name: 'name', title: t('cluster.pipeline') },
  { name: 'tenant', title: t('controls.tenant'), value: (row) => props.tenantName(row.tenant_id) },
  { name: 'state', title: t('cluster.state'), value: (row) => row.status },
  { name: 'survives', title: t('cluster.survives'), value: (row) => survivalOf(row) },
  { name: 'events', title: t('cluster.events'), kind: 'number', value: (row) => row.events_processed },
  { name: 'actions', title: t('controls.actions'), kind: 'actions' },
]);
const exported = computed((): Column<Placed>[] => [{ name: 'trouble', title: t('controls.export.columns.details') }]);
const survivalOf = ({ survives }: Placed) =>
  t(survives === 'its machine' ? 'cluster.itsMachine' : 'cluster.itsProcess');
const migrating = shallowRef<Placed>();
const left = shallowRef<{ pipeline_name: string; reason: string }[]>([]);

async function drain(): Promise<void> {
  const values = { worker: props.worker.id, count: props.pipelines.length };
  const body = { timeout_secs: drainWaitSeconds };
  const done = await confirmAndSend(request('post', '/api/v1/cluster/workers/{id}/drain', { path: path.value, body }), {
    title: t('cluster.drain.title', values),
    text: t('cluster.drain.effect', values),
    action: t('cluster.drain.action'),
  });
  if (!done) return;
  left.value = done.pipelines_left;
  notify(t('cluster.drain.done', { count: done.pipelines_migrated }));
  emit('changed');
}
</script>

<template>
  <Panel :title="worker.id" :request="request('get', '/api/v1/cluster/workers/{id}', { path })" flush>
    <template #actions>
      <Badge :tone="tones[worker.status]">{{ t(`cluster.states.${worker.status}`) }}</Badge>
      <v-btn v-if="session.may('deploy') && worker.status === 'ready'" variant="tonal" @click="drain">
        {{ t('cluster.drain.action') }}
      </v-btn>
    </template>
    <div class="px-4 pb-3 facts">
      <p class="muted">
        {{ worker.address }} · {{ t('cluster.cores', { count: worker.cpu_cores }) }} ·
        {{ t('cluster.load', { count: pipelines.length, most: worker.max_pipelines }) }} · {{ worker.version }}
      </p>
      <p v-if="worker.trouble" class="text-error"><Words lang="en" :text="worker.trouble" /></p>
      <p v-else-if="worker.status === 'ready' && worker.takes_no_pipelines" class="text-warning">
        {{ t('cluster.passedOver') }} <Words lang="en" :text="`${worker.id} ${worker.takes_no_pipelines}`" />
      </p>
      <p v-if="worker.status === 'unhealthy'"><Words :text="t('cluster.ifSilent')" /></p>
      <p v-if="worker.status === 'draining'">{{ t('cluster.ifDrained') }}</p>
    </div>
    <DataTable
      v-if="pipelines.length"
      name="worker-pipelines"
      :columns="columns"
      :details="exported"
      :rows="pipelines"
      :key-of="(row) => row.id"
    >
      <template #name="{ row }">
        <router-link
          v-if="row.tenant_id === session.me?.org_id"
          :to="`/pipelines/${row.id.replace(/#.*/, '/partitions')}`"
          >{{ row.name }}</router-link
        >
        <template v-else>{{ row.name }}</template>
      </template>
      <template #tenant="{ row }">{{ tenantName(row.tenant_id) }}</template>
      <template #state="{ row }">
        <span lang="en">{{ row.status }}</span>
        <div v-if="row.moves_to" class="muted">{{ t('cluster.movesTo', { worker: row.moves_to }) }}</div>
        <div class="text-warning">
          <Words lang="en" :text="row.trouble ?? left.find((each) => each.pipeline_name === row.name)?.reason ?? ''" />
        </div>
      </template>
      <template #survives="{ row }">
        {{ survivalOf(row) }}
      </template>
      <template #events="{ row }">{{ formatNumber(row.events_processed) }}</template>
      <template #actions="{ row }">
        <v-btn v-if="session.may('deploy') && others.length && !row.moves_to" variant="text" @click="migrating = row">
          {{ t('cluster.migrate.action') }}
        </v-btn>
      </template>
    </DataTable>
    <MigrateDialog
      v-if="migrating"
      :pipeline="migrating"
      :workers="others"
      @done="emit('changed')"
      @close="migrating = undefined"
    />
  </Panel>
</template>

<style scoped>
.facts {
  overflow-wrap: anywhere;
}
</style>
