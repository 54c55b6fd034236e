<!-- Each step of a match: what it asks for, and what it took. -->
<script setup lang="ts">
import Badge from '@/frame/components/Badge.vue';
import { formatDuration } from '@/frame/numbers';
import { t } from '@/frame/texts';
import EventItem from './EventItem.vue';
import type { Lane } from './lanes';

const props = defineProps<{ lanes: Lane[]; timedOut: boolean; isCut: boolean; chosen: number }>();

function noteOf({ step, absence }: Lane): string {
  if (!step.absent)
    return t(props.isCut ? 'alerts.steps.notKept' : props.timedOut ? 'alerts.steps.missing' : 'alerts.steps.unused');
  if (!absence) return t('alerts.steps.absent');
  if (absence.from === undefined) return t('alerts.steps.absentBefore');
  return t('alerts.steps.absentFor', { duration: formatDuration(absence.until - absence.from) });
}
</script>

<template>
  <ol>
    <li v-for="(lane, index) in lanes" :key="index" class="step" data-test="step">
      <div class="row">
        <h3>{{ lane.step.absent ? `NOT ${lane.step.event_type}` : lane.step.event_type }}</h3>
        <code v-if="lane.step.name !== lane.step.event_type" class="muted">as {{ lane.step.name }}</code>
        <Badge v-if="lane.step.repeats" tone="secondary">{{ t('alerts.steps.repeats') }}</Badge>
      </div>
      <p v-if="lane.step.condition">
        <code class="condition">where {{ lane.step.condition }}</code>
      </p>
      <ul v-if="lane.events.length">
        <EventItem
          v-for="event in lane.events"
          :key="event.number"
          :event="event"
          :is-chosen="event.number === chosen"
        />
      </ul>
      <p v-else class="muted">{{ noteOf(lane) }}</p>
    </li>
  </ol>
</template>

<style scoped>
ol,
ul {
  list-style: none;
}
.step {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 4px;
  padding: 12px 16px;
  border-top: 1px solid var(--line);
}
h3 {
  font-size: inherit;
  font-weight: 600;
  overflow-wrap: anywhere;
}
.condition {
  color: rgb(var(--v-theme-primary));
}
</style>
