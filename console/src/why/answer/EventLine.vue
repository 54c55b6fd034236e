<!-- An event as the rule saw it, and the conditions that it failed. -->
<script setup lang="ts">
import { membersOf, textOf } from '@/api/json';
import type { Shape } from '@/api/types';
import Badge from '@/frame/components/Badge.vue';
import Fields from '@/frame/components/Fields.vue';
import Moment from '@/frame/components/Moment.vue';
import { t } from '@/frame/texts';
import type { ValueTypes } from '@/frame/values';
import Sentence from './Sentence.vue';

defineProps<{ event?: Shape<'TrialEvent'> | null; reasons?: Shape<'Reason'>[] }>();

/** Omits the fields that repeat the time of the event, or the key of an aggregate. */
function fieldsOf({ fields, timestamp }: Shape<'TrialEvent'>) {
  const all = membersOf(fields);
  const repeats = (name: string, value: unknown) =>
    name === '_partition'
      ? all.some(([other, own]) => other !== name && textOf(own) === value)
      : name === 'timestamp' && value === timestamp;
  return Object.fromEntries(all.filter(([name, value]) => !repeats(name, value)));
}
const typesOf = ({ types }: Shape<'TrialEvent'>) => types as ValueTypes | undefined;
</script>

<template>
  <div class="event">
    <div v-if="event" class="row">
      <Moment :time="event.timestamp" :precise="event.timestamp.includes('.')" class="muted" />
      <strong>{{ event.event_type }}</strong>
      <Fields :fields="fieldsOf(event)" :types="typesOf(event)" />
    </div>
    <div v-for="{ condition, found } in reasons" :key="condition" class="row" data-test="failed">
      <Badge tone="error">{{ t('why.failed') }}</Badge>
      <code>{{ condition }}</code>
      <Sentence v-if="found" :text="found" />
    </div>
  </div>
</template>

<style scoped>
.event {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 4px;
  overflow-wrap: anywhere;
}
.row {
  align-items: baseline;
  gap: 2px 10px;
}
</style>
