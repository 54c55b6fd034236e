<!-- The keys of the file for which the server found no limit in the table. -->
<script setup lang="ts">
import { computed } from 'vue';
import { t } from '@/frame/texts';
import type { Run } from '@/rules/trying/trial';
import type { Dataset } from '../data/dataset';
import { keyLabel } from '../data/keys';
import { shortened } from '../format';
import { keyOutputs, noLimitStream } from './program';
import type { Settings } from './questions';

const props = defineProps<{ run: Run; data: Dataset; settings: Settings }>();
const listedMax = 20;

const stream = computed(() => noLimitStream(props.data));
const count = computed(() => props.run.streams.find(({ name }) => name === stream.value)?.results ?? 0);
const labels = computed(() => {
  const outputs = keyOutputs(props.settings.key);
  const results = props.run.results.filter(({ event_type }) => event_type === stream.value).slice(0, listedMax);
  return results.map(({ fields }) => keyLabel(outputs.map((name) => (fields as Record<string, unknown>)[name])));
});
</script>

<template>
  <v-alert v-if="count" type="warning" data-test="missing-limits">
    <strong>{{ t('start.limits.missing', { count }) }}</strong>
    <ul class="row">
      <li v-for="(label, index) in labels" :key="index">
        <code>{{ shortened(label, 60) }}</code>
      </li>
      <li v-if="count > labels.length">{{ t('start.limits.more', { count: count - labels.length }) }}</li>
    </ul>
    <p>{{ t('start.limits.missingHint') }}</p>
  </v-alert>
</template>

<style scoped>
ul {
  gap: 2px 16px;
  margin: 4px 0;
  list-style: none;
}
</style>
