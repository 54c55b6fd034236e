<!-- The file with a threshold for each key, and the meaning of its columns. -->
<script setup lang="ts">
import { mdiTablePlus } from '@mdi/js';
import { computed, ref } from 'vue';
import { api, ApiError } from '@/api/client';
import FieldGrid from '@/controls/FieldGrid.vue';
import Choice from '@/frame/components/Choice.vue';
import Words from '@/frame/components/Words.vue';
import { formatBytes } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { base64Of, tableBytesMax } from '@/rules/files/table-files';
import { datasetOf, type Dataset } from '../data/dataset';
import { wordsOf } from '../data/upload';
import { choicesOf, shortened } from '../format';
import { isNumber, likelyLimit, limitFields, matchingKey, type LimitTable } from './limits';

const props = defineProps<{ data: Dataset; ruleKey: string[] }>();
const table = defineModel<LimitTable>();
const chooser = ref<HTMLInputElement>();
const isReading = ref(false);
const refusal = ref('');

/** A string is the reason why the file cannot be used. */
async function read(file: File): Promise<LimitTable | string> {
  const { name, size } = file;
  if (!/\.csv$/i.test(name)) return t('start.limits.notCsv', { name });
  if (size > tableBytesMax)
    return t('start.limits.tooLarge', { name, size: formatBytes(size), most: formatBytes(tableBytesMax) });
  const base64 = await base64Of(file);
  const events = `data:application/octet-stream;base64,${base64}`;
  const inference = await api.post('/api/v1/sandbox/infer', {
    body: { events, format: 'csv', event_type: 'Limit', type_field: 'none', limit: 100_000 },
  });
  const rows = datasetOf(inference, 'Limit', '', new Map());
  if (rows.fields.length <= props.ruleKey.length) return t('start.limits.noColumn', { name });
  const key = matchingKey(rows, props.data, props.ruleKey);
  const limit = likelyLimit(rows, key);
  if (!limit) return t('start.limits.noColumn', { name });
  if (limit.type !== 'float') {
    const cell = limit.distinct.find((text) => text && !isNumber(text)) ?? limit.distinct[0];
    return t('start.limits.notNumeric', { name, column: limit.name, cell: shortened(cell) });
  }
  return { file: { path: `${wordsOf(name).join('-') || 'limits'}.csv`, base64 }, data: rows, key, column: limit.name };
}

async function take(file?: File): Promise<void> {
  chooser.value!.value = ''; // the same file can be chosen again
  if (!file || isReading.value) return;
  isReading.value = true;
  const outcome = await read(file).catch((thrown) =>
    thrown instanceof ApiError ? thrown.message : t('rules.sample.unreadable', { name: file.name }),
  );
  isReading.value = false;
  refusal.value = typeof outcome === 'string' ? outcome : '';
  if (typeof outcome === 'string') return;
  // The key may have changed meanwhile.
  table.value = { ...outcome, key: matchingKey(outcome.data, props.data, props.ruleKey) };
}

const columns = computed(() => choicesOf(table.value!.data.fields.map(({ name }) => name)));
const limitColumns = computed(() => {
  const { data, key, column } = table.value!;
  return choicesOf([...new Set([...limitFields(data, key).map(({ name }) => name), column])]);
});
const set = (changes: Partial<LimitTable>) => (table.value = { ...table.value!, ...changes });
</script>

<template>
  <div class="limits" @drop.prevent="take($event.dataTransfer?.files[0])" @dragover.prevent>
    <div class="row pa-4">
      <v-btn
        variant="tonal"
        :prepend-icon="mdiTablePlus"
        :disabled="!ruleKey.length"
        :aria-busy="isReading"
        @click="chooser?.click()"
      >
        {{ t(table ? 'start.limits.replace' : 'start.limits.add') }}
      </v-btn>
      <input
        ref="chooser"
        type="file"
        accept=".csv"
        hidden
        data-test="limits-file"
        @change="take(chooser!.files?.[0])"
      />
      <v-btn v-if="table" variant="text" @click="table = undefined">{{ t('start.limits.remove') }}</v-btn>
      <span v-if="!ruleKey.length" class="muted">{{ t('start.limits.needsKey') }}</span>
      <Words
        v-else-if="table"
        :text="t('start.limits.file', { name: table.file.path, count: table.data.rows.length })"
      />
      <span v-else class="muted">{{ t('start.limits.hint') }}</span>
    </div>
    <v-alert v-if="refusal" class="mx-4 mb-4" type="error"><Words :text="refusal" /></v-alert>
    <FieldGrid v-if="table && ruleKey.length">
      <Choice
        :model-value="table.column"
        :label="t('start.limits.column')"
        :items="limitColumns"
        @update:model-value="set({ column: $event })"
      />
      <Choice
        v-for="(name, index) in ruleKey"
        :key="name"
        :model-value="table.key[index]"
        :label="t('start.limits.keyColumn', { name: shortened(name, 16) })"
        :items="columns"
        @update:model-value="set({ key: table.key.with(index, $event) })"
      />
    </FieldGrid>
  </div>
</template>

<style scoped>
.limits {
  border-top: 1px solid var(--line);
  overflow-wrap: anywhere;
}
</style>
