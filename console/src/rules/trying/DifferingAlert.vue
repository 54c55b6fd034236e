<!-- An alert that two versions do not give alike: with the change that made it so, and its events. -->
<script setup lang="ts">
import type { Shape } from '@/api/types';
import Fields from '@/frame/components/Fields.vue';
import Moment from '@/frame/components/Moment.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import { exactValue, formatValue } from '@/frame/values';

defineProps<{ alert: Shape<'DifferingAlert'> }>();
type Change = NonNullable<Shape<'DifferingAlert'>['values']>[number];

/** Rounding must not hide a difference. */
function sidesOf(change: Change): string[] {
  const sides = (write: typeof formatValue) =>
    [change.old, change.new].map((each) => (each === undefined ? '–' : write(each, change.type ?? undefined)));
  const [before, after] = sides(formatValue);
  return before === after ? sides(exactValue) : [before, after];
}
</script>

<template>
  <li>
    <div class="row">
      <Moment :time="alert.timestamp" class="muted" />
      <strong>{{ alert.event_type }}</strong>
      <span v-if="alert.message !== undefined">{{ alert.message }}</span>
      <code v-if="alert.severity">{{ alert.severity }}</code>
      <Fields v-if="alert.fields" :fields="alert.fields" :types="alert.types" />
    </div>
    <div v-for="(sink, index) in alert.sinks" :key="index" class="row">
      <span>{{ t('rules.comparison.sink', { connector: sink.connector }) }}</span>
      <code v-if="sink.topic">{{ sink.topic }}</code>
      <Fields :fields="sink.fields" :types="sink.types" />
    </div>
    <p v-if="alert.partial" class="muted">{{ t('rules.comparison.partial') }}</p>
    <p v-for="(value, index) in alert.values" :key="index">{{ value.name }}: {{ sidesOf(value).join(' → ') }}</p>
    <p v-for="(change, index) in alert.cause.changes" :key="index" class="muted">
      {{ t(alert.cause.proved ? 'rules.comparison.by' : 'rules.comparison.perhapsBy', { line: change.line }) }}
      <code>{{ change.old || '–' }}</code> → <code>{{ change.new || '–' }}</code>
    </p>
    <p v-if="alert.cause.text" class="muted"><Words lang="en" :text="alert.cause.text" /></p>
    <details v-if="alert.timeline.length">
      <summary class="muted">{{ t('rules.comparison.events', { count: alert.timeline.length }) }}</summary>
      <div v-for="(event, index) in alert.timeline" :key="index" class="row">
        <Moment :time="event.timestamp" class="muted" />
        <span>{{ event.event_type }}</span>
        <code v-if="event.step">{{ event.step }}</code>
        <Fields :fields="event.fields" :types="event.types" />
      </div>
      <p v-if="alert.events_left_out" class="muted">
        {{ t('rules.comparison.leftOut', { count: alert.events_left_out }) }}
      </p>
    </details>
  </li>
</template>

<style scoped>
li {
  display: block;
  padding: 6px 0;
  border-top: 1px solid var(--line);
  font-size: 0.875rem;
  overflow-wrap: anywhere;
}
.row {
  align-items: baseline;
  gap: 2px 10px;
}
summary {
  min-height: 24px;
  cursor: pointer;
}
</style>
