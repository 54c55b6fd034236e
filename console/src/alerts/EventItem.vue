<!-- An event of an alert, with the number that the timeline gives it. -->
<script setup lang="ts">
import Fields from '@/frame/components/Fields.vue';
import Moment from '@/frame/components/Moment.vue';
import { formatDuration } from '@/frame/numbers';
import type { TakenEvent } from './lanes';

defineProps<{ event: TakenEvent; isChosen?: boolean; withType?: boolean }>();
</script>

<template>
  <li :id="`event-${event.number}`" :class="{ chosen: isChosen }" data-test="event">
    <span class="mark">{{ event.number }}</span>
    <p>
      <b v-if="withType">{{ event.event_type }}</b>
      <Moment :time="event.timestamp" precise />
      <span v-if="event.ms > 0" class="muted">+{{ formatDuration(event.ms) }}</span>
    </p>
    <Fields :fields="event.fields" :types="event.types" class="values" />
  </li>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 4px 10px;
  margin: 0 -8px;
  padding: 6px 8px;
  border-radius: 6px;
  overflow-wrap: anywhere;
}
p {
  display: flex;
  flex-wrap: wrap;
  column-gap: 12px;
}
.chosen {
  box-shadow: inset 0 0 0 2px rgb(var(--v-theme-primary));
}
.mark {
  min-width: 22px;
  height: 22px;
  padding: 0 5px;
  border-radius: 11px;
  background: rgb(var(--v-theme-primary));
  color: rgb(var(--v-theme-on-primary));
  font-size: 12px;
  font-weight: 600;
  line-height: 22px;
  text-align: center;
}
.values {
  grid-column: 2;
}
</style>
