<!-- What came of an alert: its messages, its results, and who was told. -->
<script setup lang="ts">
import Fields from '@/frame/components/Fields.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import type { AlertDetails } from './alert';

defineProps<{ details: AlertDetails }>();
</script>

<template>
  <Panel :title="t('alerts.outcome.title')">
    <div class="stack">
      <div data-test="told">
        <h3 class="muted">{{ t('alerts.outcome.told') }}</h3>
        <Words
          v-if="details.told.length"
          :text="t('alerts.outcome.given', { names: details.told.map((name) => `\`${name}\``).join(', ') })"
        />
        <p v-else>{{ t('alerts.outcome.nobody') }}</p>
      </div>
      <div v-if="details.messages.length">
        <h3 class="muted">{{ t('alerts.outcome.messages', { count: details.messages.length }) }}</h3>
        <p v-for="(message, index) in details.messages" :key="index" class="message">{{ message }}</p>
      </div>
      <div v-for="(result, index) in details.results" :key="index">
        <h3 class="muted">{{ t('alerts.outcome.result', { type: result.event_type }) }}</h3>
        <Fields :fields="result.fields" :types="result.types" />
      </div>
      <div>
        <h3 class="muted">{{ t('alerts.outcome.stored') }}</h3>
        <Moment :time="details.alert.stored_at" dated />
      </div>
    </div>
  </Panel>
</template>

<style scoped>
h3 {
  margin-bottom: 2px;
  font-size: 0.8125rem;
  font-weight: 500;
  overflow-wrap: anywhere;
}
.message {
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
</style>
