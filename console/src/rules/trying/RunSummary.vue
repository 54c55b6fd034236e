<!-- What came of a trial in a sentence, and all that was cut, passed over or wrong. -->
<script setup lang="ts">
import { computed } from 'vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import BadRecords from './BadRecords.vue';
import { isIncomplete } from './outputs';
import type { Run } from './trial';

const props = defineProps<{ run: Run }>();
const mistake = computed(() => props.run.diagnostics.find(({ severity }) => severity === 'error'));
</script>

<template>
  <div class="stack summary">
    <p v-if="mistake" role="status">
      {{ t('rules.results.mistake', { line: mistake.line }) }} <Words lang="en" :text="mistake.message" />
    </p>
    <p v-else-if="run.error" role="status">{{ t('rules.results.cannot') }} <Words lang="en" :text="run.error" /></p>
    <p v-else role="status" class="font-weight-medium">
      {{
        t('rules.results.summary', {
          events: t('rules.results.events', { count: run.events }),
          results: t('rules.results.results', { count: run.result_count }),
          alerts: t('rules.results.alerts', { count: run.stored_alert_count }),
        })
      }}
    </p>
    <p v-if="isIncomplete(run)">
      {{ t('rules.results.cut', { results: run.results.length, alerts: run.stored_alerts.length }) }}
    </p>
    <slot />
    <BadRecords :count="run.bad_record_count" :records="run.bad_records" />
    <p v-for="note in run.notes" :key="note" class="muted"><Words lang="en" :text="note" /></p>
  </div>
</template>

<style scoped>
.summary {
  gap: 8px;
  overflow-wrap: anywhere;
}
</style>
