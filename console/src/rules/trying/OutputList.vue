<!-- The alerts and results of a sandbox run, as tables. -->
<script setup lang="ts">
import { computed } from 'vue';
import ResultTable from '@/controls/results/ResultTable.vue';
import ResultTables from '@/controls/results/ResultTables.vue';
import { t } from '@/frame/texts';
import type { Outputs } from './outputs';

const props = defineProps<{ outputs: Outputs; partial?: boolean }>();
const alerts = computed(() => {
  const [message, severity] = [t('controls.export.columns.message'), t('controls.export.columns.severity')];
  const [rule, key] = [t('rules.results.rule'), t('rules.results.key')];
  return props.outputs.alerts.map((alert) => ({
    timestamp: alert.timestamp,
    fields: {
      ...(alert.message ? { [message]: alert.message } : {}),
      [severity]: alert.severity,
      [rule]: alert.rule,
      ...(alert.key ? { [key]: alert.key } : {}),
    },
  }));
});
</script>

<template>
  <ResultTable
    v-if="alerts.length"
    :name="t('rules.results.alertTable')"
    :rows="alerts"
    :partial="partial || outputs.hasMoreAlerts"
  />
  <ResultTables :results="outputs.results" :partial="partial" />
</template>
