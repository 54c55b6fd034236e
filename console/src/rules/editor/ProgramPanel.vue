<!-- The text of a program in Monaco, and below it what the language server finds. -->
<script setup lang="ts">
import { mdiFormatAlignLeft } from '@mdi/js';
import { computed, onBeforeUnmount, onMounted, ref, watch, watchEffect } from 'vue';
import { useTheme } from 'vuetify';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';
import FindingLine from './FindingLine.vue';
import { LanguageClient, type Range } from './language-client';
import { markerOf, offerFeatures, rangeOf } from './language-features';
import { language, monaco } from './monaco';
import { correctSpokenCompletions } from './spoken-completions';
import { isSql } from './sql-colours';

const source = defineModel<string>({ required: true });
const theme = useTheme();
const box = ref<HTMLElement>();
const pauseMs = 150;
const listedMax = 20;

const model = monaco.editor.createModel(source.value, language);
model.updateOptions({ tabSize: 4, insertSpaces: true });
const client = new LanguageClient(model);
const features = offerFeatures(client);
const { state, findings, message, isTooLarge } = client;
const listed = computed(() => findings.value?.slice(0, listedMax) ?? []);
const hasSql = computed(() => isSql(source.value));
let editor: monaco.editor.IStandaloneCodeEditor | undefined;
let pause: number | undefined;

model.onDidChangeContent(() => {
  source.value = model.getValue();
  clearTimeout(pause);
  pause = window.setTimeout(() => client.tellText(), pauseMs);
});
watch(source, (text) => text !== model.getValue() && apply([{ range: model.getFullModelRange(), text }]));
watch(findings, (all) => monaco.editor.setModelMarkers(model, language, all?.map(markerOf) ?? []));
watchEffect(() => monaco.editor.setModelLanguage(model, hasSql.value ? 'sql' : language));
watchEffect(() => monaco.editor.setTheme(theme.current.value.dark ? 'vpl-dark' : 'vpl-light'));

/** As one step that can be undone. */
function apply(edits: monaco.editor.IIdentifiedSingleEditOperation[]): void {
  model.pushStackElement();
  model.pushEditOperations(null, edits, () => null);
  model.pushStackElement();
}

function show(range: Range): void {
  editor?.setSelection(rangeOf(range));
  editor?.revealRangeInCenterIfOutsideViewport(rangeOf(range));
  editor?.focus();
}

const format = () => editor?.getAction('editor.action.formatDocument')?.run();

onMounted(() => {
  editor = monaco.editor.create(box.value!, {
    model,
    ariaLabel: t('rules.editor.program'),
    automaticLayout: true,
    fixedOverflowWidgets: true,
    fontFamily: getComputedStyle(box.value!).getPropertyValue('--mono'),
    fontSize: 14,
    lineNumbersMinChars: 3,
    minimap: { enabled: false },
    overviewRulerBorder: false,
    padding: { top: 8, bottom: 8 },
    scrollBeyondLastLine: false,
    scrollbar: { alwaysConsumeMouseWheel: false },
    wordBasedSuggestions: 'off',
    wordWrap: 'on',
    wrappingIndent: 'indent',
  });
  features.push(correctSpokenCompletions(box.value!));
});

onBeforeUnmount(() => {
  clearTimeout(pause);
  client.close();
  for (const each of [...features, editor, model]) each?.dispose();
});
</script>

<template>
  <Panel :title="t('rules.editor.program')" flush>
    <template #actions>
      <v-btn
        v-if="state === 'open' && !isTooLarge && !hasSql"
        variant="text"
        size="small"
        :prepend-icon="mdiFormatAlignLeft"
        @click="format"
      >
        {{ t('rules.editor.format') }}
      </v-btn>
    </template>
    <div ref="box" class="box" />
    <div class="below stack">
      <p role="status" :class="{ muted: !findings?.length }">
        <template v-if="state === 'lost'">{{ t('rules.editor.lost') }}</template>
        <template v-else-if="isTooLarge">{{ t('rules.editor.tooLarge') }}</template>
        <span v-else-if="message" lang="en">{{ message }}</span>
        <template v-else-if="!findings">{{ t('frame.loading') }}</template>
        <template v-else-if="findings.length">{{ t('rules.editor.findings', { count: findings.length }) }}</template>
        <template v-else>{{ t('rules.editor.noFindings') }}</template>
      </p>
      <FindingLine
        v-for="(finding, index) in listed"
        :key="index"
        :finding="finding"
        :client="client"
        :text="model"
        @show="show(finding.range)"
        @remedy="apply"
      />
      <p class="muted keys">{{ t('rules.editor.keys') }}</p>
    </div>
  </Panel>
</template>

<style scoped>
.box {
  height: clamp(260px, 100vh - 400px, 800px);
  border-block: 1px solid var(--line);
}
/* The results stand below it, and should be in sight. */
@media (max-width: 960px) {
  .box {
    height: max(240px, 34vh);
  }
}
.below {
  gap: 8px;
  padding: 12px 16px;
}
.keys {
  font-size: 0.8rem;
}
</style>
