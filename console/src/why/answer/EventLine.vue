<!-- An event as the rule saw it, and the conditions that it failed. -->
<script setup lang="ts">
import type { Shape } from '@/api/types';
import Badge from '@/frame/components/Badge.vue';
import Fields from '@/frame/components/Fields.vue';
import Moment from '@/frame/components/Moment.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';

defineProps<{ event?: Shape<'TrialEvent'> | null; reasons?: Shape<'Reason'>[] }>();
</script>

<template>
  <div class="event">
    <div v-if="event" class="row">
      <Moment :time="event.timestamp" precise class="muted" />
      <strong>{{ event.event_type }}</strong>
      <Fields :fields="event.fields" />
    </div>
    <div v-for="{ condition, found } in reasons" :key="condition" class="row" data-test="failed">
      <Badge tone="error">{{ t('why.failed') }}</Badge>
      <code>{{ condition }}</code>
      <Words v-if="found" lang="en" :text="found" />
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
