<script setup lang="ts">
import { mdiServer } from '@mdi/js';
import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive } from '@/api/live';
import AskAgain from '@/controls/AskAgain.vue';
import { followWhile } from '@/controls/follow';
import { useTenantNames } from '@/controls/tenant-names';
import Empty from '@/frame/components/Empty.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { confirmAndSend, notify } from '@/frame/dialogs';
import { formatBytes } from '@/frame/numbers';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import CoordinatorsPanel from './CoordinatorsPanel.vue';
import MachinePanel from './MachinePanel.vue';
import MovesPanel from './MovesPanel.vue';

const live = useLive();
const session = useSession();
const tenants = useTenantNames();
const cluster = useAnswer(() => request('get', '/api/v1/cluster/status'));
watch(
  () => live.tick,
  () => cluster.data && cluster.reload(),
);
followWhile(cluster, (now) => now.pipelines.some(({ moves_to }) => moves_to));
/** Refusals that are no trouble: only a coordinator has the route, and only for its own tenant. */
const absence = computed(() => ({ 404: 'single', 403: 'ofOthers' })[cluster.error?.status as 403 | 404]);

const workers = computed(() =>
  [...(cluster.data?.workers ?? [])].sort((one, other) => Number(!!other.trouble) - Number(!!one.trouble)),
);
const ready = computed(() => workers.value.filter(({ status }) => status === 'ready'));
const pipelinesOn = (id: string) => cluster.data?.pipelines.filter(({ worker_id }) => worker_id === id) ?? [];
const homeless = computed(() =>
  cluster.data?.pipelines.filter(({ worker_id }) => !workers.value.some(({ id }) => id === worker_id)),
);

async function rebalance(): Promise<void> {
  const done = await confirmAndSend(request('post', '/api/v1/cluster/rebalance'), {
    title: t('cluster.rebalance.title'),
    text: t('cluster.rebalance.effect'),
    action: t('cluster.rebalance.action'),
  });
  if (!done) return;
  notify(t('cluster.rebalance.done', { count: done.migrations_started }));
  await cluster.reload();
}
</script>

<template>
  <Page :title="t('cluster.titles.page')">
    <Panel v-if="absence" :title="t(`cluster.${absence}.title`)">
      <Empty :icon="mdiServer" :text="t(`cluster.${absence}.text`)" />
    </Panel>
    <Panel v-else :title="t('cluster.whole')" :asked="cluster">
      <template #actions>
        <v-btn v-if="session.may('deploy') && ready.length > 1" variant="tonal" @click="rebalance">
          {{ t('cluster.rebalance.action') }}
        </v-btn>
        <AskAgain @click="cluster.reload" />
      </template>
      <p v-if="workers.length === 0"><Words :text="t('cluster.noWorkers')" /></p>
      <p v-else>{{ t('cluster.ready', { ready: ready.length, count: workers.length }) }}</p>
      <p v-if="!cluster.data!.jetstream" class="muted"><Words :text="t('cluster.noJetStream')" /></p>
      <p v-else-if="cluster.data!.jetstream.trouble" class="text-error">
        JetStream: <Words lang="en" :text="cluster.data!.jetstream.trouble" />
      </p>
      <p v-else class="muted">
        {{
          t('cluster.journals', {
            used: formatBytes(cluster.data!.jetstream.bytes),
            room: formatBytes(cluster.data!.jetstream.max_bytes),
          })
        }}
      </p>
      <p v-for="{ id, name, trouble } in homeless" :key="id" class="text-warning">
        {{ t('cluster.homeless', { name }) }} <Words lang="en" :text="trouble ?? ''" />
      </p>
    </Panel>
    <CoordinatorsPanel
      v-if="cluster.data?.coordinators?.length"
      :coordinators="cluster.data.coordinators"
      :wanted="cluster.data.coordinators_wanted ?? 0"
    />
    <MachinePanel
      v-for="worker in workers"
      :key="worker.id"
      :worker="worker"
      :pipelines="pipelinesOn(worker.id)"
      :others="ready.map(({ id }) => id).filter((id) => id !== worker.id)"
      :tenant-name="tenants.nameOf"
      @changed="cluster.reload"
    />
    <MovesPanel v-if="cluster.data" :status="cluster.data" />
  </Page>
</template>
