<!-- Rows of one key that share a timestamp usually come from different sources, which the rule would mix. -->
<script setup lang="ts">
import { computed } from 'vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import type { Dataset } from '../data/dataset';
import { identifyingKey, keyLabel, repeatedRows } from '../data/keys';
import { shortened } from '../format';
import { rowsOf, type Settings } from './questions';
import { keyInWords } from './sentence';

const props = defineProps<{ data: Dataset; settings: Settings }>();
defineEmits<{ adopt: [key: string[]] }>();

function repeatsUnder(key: string[]) {
  const partitions = rowsOf(props.data, { ...props.settings, key });
  return partitions.flatMap((partition) => repeatedRows(props.data, partition).map((row) => ({ partition, row })));
}
const repeats = computed(() => repeatsUnder(props.settings.key));

const example = computed(() => {
  const { times, timestamps } = props.data;
  const [{ partition, row }] = repeats.value;
  return t(props.settings.key.length ? 'start.repeats.example' : 'start.repeats.exampleWithoutKey', {
    key: shortened(keyLabel(partition.values), 60),
    rows: partition.rows.filter((each) => timestamps[each] === timestamps[row]).length,
    time: formatTime(times[row]),
  });
});
const remedy = computed(() => {
  const key = identifyingKey(props.data, props.settings.field);
  return key && repeatsUnder(key).length < repeats.value.length ? key : undefined;
});
</script>

<template>
  <v-alert v-if="repeats.length" class="mx-4 mb-4 warning" type="warning" data-test="repeats">
    <p>
      <strong>{{
        t(`start.repeats.${settings.key.length ? 'title' : 'titleWithoutKey'}`, { count: repeats.length })
      }}</strong>
      {{ example }}
    </p>
    <p>{{ t('start.repeats.effect') }}</p>
    <div v-if="remedy" class="row mt-2">
      <Words :text="t('start.repeats.remedy', { key: keyInWords(remedy) })" />
      <v-btn color="primary" size="small" @click="$emit('adopt', remedy)">{{ t('start.repeats.adopt') }}</v-btn>
    </div>
    <p v-else>{{ t('start.repeats.noRemedy') }}</p>
  </v-alert>
</template>

<style scoped>
.warning {
  overflow-wrap: anywhere;
}
</style>
