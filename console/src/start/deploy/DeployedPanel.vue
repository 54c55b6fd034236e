<!-- The new pipeline as the server reports it: the import, its health and its stored alerts. -->
<script setup lang="ts">
import { computed, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive, useLivePipeline } from '@/api/live';
import { setQuery } from '@/frame/address';
import Command from '@/frame/components/Command.vue';
import HealthBadge from '@/frame/components/HealthBadge.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import Words from '@/frame/components/Words.vue';
import { ruleTitle } from '@/frame/rule-title';
import { t } from '@/frame/texts';
import { withoutAlerts } from '@/shift/faults';
import { statusOf } from '@/shift/sentences';
import type { Dataset } from '../data/dataset';
import { useGuide } from '../guide';
import type { Settings } from '../question/questions';
import { exampleFields } from './example-event';
import type { History } from './history';

const props = defineProps<{ id: string; name: string; history?: History; data: Dataset; settings: Settings }>();
const guide = useGuide();
const live = useLive();
const pipeline = useLivePipeline(() => props.id);
const alerts = useAnswer(() => request('get', '/api/v1/alerts', { query: { pipeline: props.id, limit: 5 } }));
const isImporting = computed(() => props.history?.state.isComplete === false);
watch([() => live.tick, isImporting], () => alerts.reload());

const example = computed(() =>
  request('post', '/api/v1/pipelines/{id}/events', {
    path: { id: props.id },
    body: { event_type: props.data.eventType, fields: exampleFields(props.data, props.settings) },
  }),
);

function askAgain(): void {
  void setQuery({ step: 'question' });
  guide.deployed = undefined;
}
</script>

<template>
  <Panel :title="t('start.done.title', { name })">
    <div class="stack">
      <template v-if="history">
        <p role="status">
          {{
            t(isImporting ? 'start.done.importing' : 'start.done.imported', {
              sent: history.state.sent - history.state.rejected,
              total: history.state.total,
            })
          }}
        </p>
        <v-progress-linear
          v-if="isImporting"
          :model-value="history.state.sent"
          :max="history.state.total"
          :aria-label="t('start.done.progress')"
          color="primary"
          rounded
        />
        <v-alert
          v-if="history.state.rejected"
          type="warning"
          :text="t('start.done.rejected', { count: history.state.rejected })"
        />
        <div v-if="history.state.error">
          <Trouble :error="history.state.error" :retry="history.resume" />
          <v-btn class="mt-2" variant="tonal" @click="history.resume({ skipsRest: true })">{{
            t('start.done.skip')
          }}</v-btn>
        </div>
      </template>
      <template v-if="!isImporting">
        <p v-if="pipeline && !live.isStale" class="row">
          <HealthBadge :pipeline="withoutAlerts(pipeline.program)" /><Words v-bind="statusOf(pipeline.program)" />
        </p>
        <div class="row">
          <v-btn color="primary" :to="`/pipelines/${id}`">{{ t('start.done.open') }}</v-btn>
          <v-btn variant="tonal" :to="`/rules/${id}`">{{ t('start.trial.edit') }}</v-btn>
          <v-btn variant="tonal" @click="askAgain">{{ t('start.done.again') }}</v-btn>
        </div>
      </template>
    </div>
  </Panel>
  <Panel :title="t('start.done.alerts')" :asked="alerts" flush>
    <template #actions>
      <router-link :to="{ path: '/alerts', query: { pipeline: id } }">{{ t('start.done.all') }}</router-link>
    </template>
    <ul v-if="alerts.data?.alerts.length">
      <li v-for="alert in alerts.data.alerts" :key="alert.id" class="row">
        <Moment class="muted" :time="alert.timestamp" />
        <router-link :to="`/alerts/${alert.id}`">{{ alert.message ?? ruleTitle(alert) }}</router-link>
      </li>
    </ul>
    <p v-else class="muted px-4 pb-4">{{ t('start.done.none') }}</p>
  </Panel>
  <Panel v-if="guide.source.kind === 'http'" :title="t('start.done.send')">
    <p class="muted mb-2"><Words :text="t('start.done.sendHint')" /></p>
    <Command :request="example" />
  </Panel>
</template>

<style scoped>
li {
  gap: 2px 16px;
  padding: 10px 16px;
  border-top: 1px solid var(--line);
  overflow-wrap: anywhere;
}
</style>
