<!-- A change of the rule, or the removal of events, with which the rule matches. -->
<script setup lang="ts">
import type { Shape } from '@/api/types';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import EventLine from './EventLine.vue';
import Sentence from './Sentence.vue';

defineProps<{ change: Shape<'WhyNot'>['changes'][number] }>();
</script>

<template>
  <li>
    <Words
      v-if="change.removed_events"
      :text="
        t('why.withoutEvents', {
          count: change.removed_events.positions.length,
          negation: change.removed_events.negation,
        })
      "
    />
    <Sentence v-else :text="change.change" />
    <span class="muted"> · {{ t('why.matchAt', { time: formatTime(change.timestamp) }) }}</span>
    <div v-if="change.removed_events" class="removed">
      <EventLine v-for="event in change.removed_events.examples" :key="event.position" :event="event" />
      <p v-if="change.removed_events.positions.length > change.removed_events.examples.length" class="muted">
        {{
          t('why.andMore', { count: change.removed_events.positions.length - change.removed_events.examples.length })
        }}
      </p>
    </div>
  </li>
</template>

<style scoped>
.removed {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 4px;
  margin: 4px 0;
}
</style>
