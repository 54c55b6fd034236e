<!-- One scenario, and whether the program in the editor passes it. -->
<script setup lang="ts">
import { computed } from 'vue';
import { request } from '@/api/client';
import Badge from '@/frame/components/Badge.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { t } from '@/frame/texts';
import { scenarioFile } from './scenarios';
import { useTrial } from './trial';
import { useUploads, withUploads } from './uploads';

const props = defineProps<{ source: string }>();
const uploads = useUploads();
const scenario = defineModel<string>({ required: true });
defineEmits<{ remove: [] }>();

const test = useTrial(() =>
  request('post', '/api/v1/sandbox/test', withUploads(uploads(), { source: props.source, scenario: scenario.value })),
);
const verdict = computed(() => (test.loading ? 'running' : test.data?.passed ? 'passed' : 'failed'));
const tones = { running: 'secondary', passed: 'success', failed: 'error' } as const;
const title = computed(() => /^#\s*(.+)/.exec(scenario.value)?.[1] ?? t('rules.tests.untitled'));

function save(): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([scenarioFile(scenario.value, props.source)]));
  link.download = `${title.value.replace(/[^\p{L}\p{N}]+/gu, '_')}.scn`;
  link.click();
  URL.revokeObjectURL(link.href);
}
</script>

<template>
  <article class="stack" data-test="test">
    <h3 class="row" aria-live="polite">
      <Badge :tone="tones[verdict]">{{ t(`rules.tests.${verdict}`) }}</Badge>
      {{ title }}
    </h3>
    <textarea
      v-model="scenario"
      class="mono"
      rows="8"
      wrap="off"
      spellcheck="false"
      :aria-label="t('rules.tests.scenario', { title })"
    />
    <Trouble v-if="test.error" :error="test.error" />
    <pre v-else-if="test.data?.explanation" class="block" lang="en" tabindex="0">{{ test.data.explanation }}</pre>
    <div class="row">
      <v-btn
        v-if="verdict === 'failed' && test.data?.rewritten"
        variant="tonal"
        size="small"
        @click="scenario = test.data.rewritten"
      >
        {{ t('rules.tests.accept') }}
      </v-btn>
      <v-btn variant="text" size="small" @click="save">{{ t('rules.tests.save') }}</v-btn>
      <v-btn variant="text" size="small" @click="$emit('remove')">{{ t('rules.tests.remove.action') }}</v-btn>
    </div>
  </article>
</template>

<style scoped>
article {
  gap: 8px;
  padding-bottom: 12px;
  border-bottom: 1px solid var(--line);
}
h3 {
  font-size: inherit;
  font-weight: 600;
  overflow-wrap: anywhere;
}
textarea {
  padding: 8px 12px;
  border: 1px solid rgba(var(--v-theme-on-surface), 0.38);
  border-radius: 6px;
  color: inherit;
}
pre {
  max-height: 320px;
}
</style>
