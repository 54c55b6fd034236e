<!-- How one pipeline is and why; it opens to its details. -->
<script setup lang="ts">
import { mdiChevronDown, mdiChevronUp } from '@mdi/js';
import { computed, defineAsyncComponent } from 'vue';
import { useLive } from '@/api/live';
import type { Shape } from '@/api/types';
import HealthBadge from '@/frame/components/HealthBadge.vue';
import Words from '@/frame/components/Words.vue';
import { hasText, t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import { openAlertsOf, withoutAlerts } from './faults';
import OpenAlerts from './OpenAlerts.vue';
import type { Rates } from './rates';
import { statusOf } from './sentences';

const PipelineDetails = defineAsyncComponent(() => import('./PipelineDetails.vue'));
const props = defineProps<{ pipeline: Shape<'ProgramOverview'>; rates?: Rates; isOpen: boolean }>();
const emit = defineEmits<{ toggle: [] }>();

const live = useLive();
const faults = computed(() => withoutAlerts(props.pipeline));
const alerts = computed(() => openAlertsOf(props.pipeline));
const status = computed(() => statusOf(props.pipeline));
const facts = computed(() => {
  const { sums, event_time, held_back, worker_id, survives, coverage } = props.pipeline;
  const flow = (name: keyof Rates) =>
    t(`shift.facts.${name}`, { count: sums[name] }) +
    (props.rates?.[name] ? t('shift.facts.rate', { rate: props.rates[name] }) : '');
  const counted = (name: keyof typeof sums) => sums[name] > 0 && t(`shift.facts.${name}`, { count: sums[name] });
  return [
    flow('events'),
    flow('results'),
    coverage && t('shift.facts.coverage', { applicable: coverage.applicable, rules: coverage.rules }),
    counted('open_matches'),
    counted('waiting_events'),
    counted('waiting_rows'),
    worker_id && t('shift.facts.worker', { name: worker_id }),
    survives && (hasText(`shift.survives.${survives}`) ? t(`shift.survives.${survives}`) : survives),
    event_time && t('shift.facts.time', { time: formatTime(event_time) }),
    held_back &&
      t(held_back.time ? 'shift.facts.held' : 'shift.facts.notBegun', {
        ...held_back,
        time: held_back.time && formatTime(held_back.time),
      }),
  ].filter((fact): fact is string => Boolean(fact));
});
</script>

<template>
  <li class="card" :class="faults.level" data-test="pipeline">
    <div class="head">
      <h3>
        <router-link :to="`/pipelines/${pipeline.id}`">{{ pipeline.name }}</router-link>
      </h3>
      <HealthBadge :pipeline="faults" />
      <v-btn
        :icon="isOpen ? mdiChevronUp : mdiChevronDown"
        variant="text"
        size="small"
        density="comfortable"
        class="ml-auto"
        :aria-label="t('shift.details.of', { name: pipeline.name })"
        :aria-expanded="isOpen"
        @click="emit('toggle')"
      />
    </div>
    <p v-if="!live.isStale" class="status"><Words :text="status.text" :lang="status.lang" /></p>
    <ul class="facts muted">
      <li v-if="alerts.count"><OpenAlerts v-bind="alerts" :pipeline="pipeline.id" /></li>
      <li v-if="pipeline.sums.dead_letters" class="text-error font-weight-medium">
        {{ t('shift.facts.dead_letters', { count: pipeline.sums.dead_letters }) }}
      </li>
      <li v-for="(fact, index) in facts" :key="index"><Words :text="fact" /></li>
    </ul>
    <PipelineDetails v-if="isOpen" :id="pipeline.id" class="mt-4 mr-2" />
  </li>
</template>

<style scoped>
.card {
  padding: 8px 10px 12px 16px;
  border-top: 1px solid var(--line);
  overflow-wrap: anywhere;
}
.critical {
  box-shadow: inset 3px 0 rgb(var(--v-theme-error));
}
.warning {
  box-shadow: inset 3px 0 rgb(var(--v-theme-warning));
}
.head {
  display: flex;
  align-items: center;
  gap: 10px;
}
h3 {
  font-size: 1rem;
  font-weight: 600;
}
h3 a:not(:hover) {
  text-decoration: none;
}
.facts {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 16px;
  margin-top: 2px;
  font-size: 0.8125rem;
  font-variant-numeric: tabular-nums;
  list-style: none;
}
</style>
