<!-- The known incidents, typed or loaded from a file. -->
<script setup lang="ts">
import { mdiFileUploadOutline } from '@mdi/js';
import { ref } from 'vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { formatBytes } from '@/frame/numbers';
import { t } from '@/frame/texts';

const bytesMax = 2 ** 20;
const example = 'start,end\n2026-03-02T06:40:00Z,2026-03-02T07:10:00Z';

const text = defineModel<string>({ required: true });
const chooser = ref<HTMLInputElement>();
const refusal = ref('');

async function load(input: HTMLInputElement): Promise<void> {
  const file = input.files?.[0];
  if (!file) return;
  const isTooLarge = file.size > bytesMax;
  const content = isTooLarge ? undefined : await file.text().catch(() => undefined);
  const values = { name: file.name, size: formatBytes(file.size), most: formatBytes(bytesMax) };
  refusal.value =
    content === undefined ? t(isTooLarge ? 'why.backtest.tooLarge' : 'rules.sample.unreadable', values) : '';
  text.value = content ?? text.value;
  input.value = '';
}
</script>

<template>
  <Panel :title="t('why.backtest.incidents')">
    <template #actions>
      <v-btn variant="text" size="small" :prepend-icon="mdiFileUploadOutline" @click="chooser?.click()">
        {{ t('rules.sample.choose') }}
      </v-btn>
      <input ref="chooser" type="file" hidden @change="load(chooser!)" />
    </template>
    <div class="stack">
      <v-alert v-if="refusal" type="error"><Words :text="refusal" /></v-alert>
      <p class="muted"><Words :text="t('why.backtest.incidentsHelp')" /></p>
      <v-textarea
        v-model="text"
        class="mono"
        rows="4"
        wrap="off"
        :label="t('why.backtest.incidentsCsv')"
        :placeholder="example"
        persistent-placeholder
        spellcheck="false"
      />
    </div>
  </Panel>
</template>
