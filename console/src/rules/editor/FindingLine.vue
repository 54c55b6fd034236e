<!-- One finding of the language server, with its place and its remedies as buttons. -->
<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue';
import Badge from '@/frame/components/Badge.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import type { Finding, LanguageClient, Text } from './language-client';
import { remediesAt } from './language-features';

type Remedy = Awaited<ReturnType<typeof remediesAt>>[number];

const props = defineProps<{ finding: Finding; client: LanguageClient; text: Text }>();
const emit = defineEmits<{ show: []; remedy: [edits: Remedy['edits']] }>();
const tone = computed(() => (['error', 'warning'] as const)[props.finding.severity - 1] ?? 'info');
const offered = shallowRef<{ remedies: Remedy[]; version: number }>();

watch(
  () => props.finding,
  async (finding) => {
    const version = props.text.getVersionId();
    const remedies = await remediesAt(props.client, finding.range);
    if (finding === props.finding) offered.value = { remedies, version };
  },
  { immediate: true },
);

/** Its places are those of the text for which it was offered. */
function take({ edits }: Remedy): void {
  if (offered.value?.version === props.text.getVersionId()) emit('remedy', edits);
}
</script>

<template>
  <div class="row" data-test="finding">
    <Badge :tone="tone">{{ t(`rules.editor.severity.${tone}`) }}</Badge>
    <v-btn variant="text" size="small" color="primary" @click="emit('show')">
      {{ t('rules.line', { line: finding.range.start.line + 1 }) }}
    </v-btn>
    <Words lang="en" class="message" :text="finding.message.replace('\n\n', '\n')" />
    <v-btn v-for="remedy in offered?.remedies" :key="remedy.title" variant="tonal" size="small" @click="take(remedy)">
      <Words lang="en" :text="remedy.title" />
    </v-btn>
  </div>
</template>

<style scoped>
.row {
  align-items: baseline;
}
.message {
  flex: 1 1 220px;
  white-space: pre-line;
  overflow-wrap: anywhere;
}
.v-btn {
  max-width: 100%;
  overflow: hidden;
}
</style>
