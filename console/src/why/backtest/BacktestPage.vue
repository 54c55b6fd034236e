<!-- Scores a program, and other values for its constants, against known incidents. -->
<script setup lang="ts">
import { computed, reactive, ref, shallowRef, watchEffect } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { setQuery, useQuery } from '@/frame/address';
import Choice from '@/frame/components/Choice.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import TimeField from '@/frame/components/TimeField.vue';
import Trouble from '@/frame/components/Trouble.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import type { Sample } from '@/rules/trying/sample';
import SamplePanel from '@/rules/trying/SamplePanel.vue';
import { withoutBulk } from '@/rules/trying/trial';
import '../form.css';
import NoPipelines from '../NoPipelines.vue';
import { useChosenPipeline } from '../programs';
import { constantsOf } from './constants';
import IncidentsPanel from './IncidentsPanel.vue';
import Scores from './Scores.vue';

const { id, items, versions, versionItems, versionAt, draft, error, retry, hasNone } = useChosenPipeline();
const [wanted, rule, split, varied] = ['version', 'rule', 'split', 'vary'].map((name) => useQuery(name));
const program = computed(() => (wanted.value === 'draft' && draft.value) || versionAt(wanted.value, null));
const source = computed(() => program.value?.source);
const uploads = computed(() => ({ pipeline: id.value, version: program.value?.version }));
const programs = computed(() => [
  { value: '', title: t('why.backtest.current') },
  ...versionItems.value.filter(({ value }) => value),
  ...(draft.value ? [{ value: 'draft', title: draft.value.title }] : []),
]);
const outline = useAnswer(() =>
  source.value
    ? request('post', '/api/v1/sandbox/run', { query: uploads.value, body: { source: source.value } })
    : null,
);
const rules = computed(() => [
  { value: '', title: t('why.backtest.allRules') },
  ...(outline.data?.streams.map(({ name }) => ({ value: name, title: name })) ?? []),
]);

const constants = computed(() => constantsOf(source.value ?? ''));
const ranges = reactive(new Map<string, string>());
watchEffect(() => {
  ranges.clear();
  for (const [, name, values] of varied.value.matchAll(/^(.+?)=(.*)$/gm)) ranges.set(name, values);
});
const vary = computed(() =>
  constants.value
    .filter(({ name }) => ranges.get(name)?.trim())
    .map(({ name }) => `${name}=${ranges.get(name)!.trim()}`),
);

const samplePanel = ref<InstanceType<typeof SamplePanel>>();
const sample = shallowRef<Sample>();
const incidents = ref('');
const prepared = computed(() => {
  if (!source.value || !sample.value || !incidents.value.trim()) return undefined;
  const options = { vary: vary.value, rules: rule.value ? [rule.value] : [], split: split.value || undefined };
  const body = { source: source.value, ...sample.value, incidents: incidents.value, ...options };
  return request('post', '/api/v1/sandbox/backtest', { query: uploads.value, body });
});
const submitted = shallowRef<typeof prepared.value>();
const result = useAnswer(() => submitted.value);

async function run(): Promise<void> {
  await setQuery({ pipeline: id.value, vary: vary.value.join('\n') });
  submitted.value = prepared.value;
}

function drop(event: DragEvent): void {
  void samplePanel.value?.take(event.dataTransfer?.files[0]);
}
</script>

<template>
  <Page :title="t('why.titles.backtest')" :lead="t('why.backtest.lead')">
    <Trouble v-if="error" :error="error" :retry="retry" />
    <NoPipelines v-if="hasNone" />
    <template v-else-if="id">
      <Panel :title="t('why.program')">
        <div class="stack">
          <div class="question-form">
            <Choice
              :model-value="id"
              :label="t('why.pipeline')"
              :items="items"
              @update:model-value="setQuery({ pipeline: $event, version: '', rule: '', vary: '', sample: '' })"
            />
            <Choice
              :model-value="wanted"
              :label="t('why.program')"
              :items="programs"
              @update:model-value="setQuery({ version: $event, rule: '' })"
            />
            <Choice v-model="rule" :label="t('why.rule')" :items="rules" />
          </div>
          <Trouble v-if="outline.error" :error="outline.error" :retry="outline.reload" />
          <p v-else-if="outline.data?.ok === false">{{ t('why.untriable') }}</p>
        </div>
      </Panel>
      <div class="inputs">
        <SamplePanel
          ref="samplePanel"
          :key="id"
          :own="id"
          :latest-count="100_000"
          @taken="sample = $event"
          @dragover.prevent
          @drop.prevent="drop"
        />
        <IncidentsPanel v-model="incidents" />
      </div>
      <Panel v-if="versions.length" :title="t('why.backtest.values')">
        <form class="stack" @submit.prevent="run">
          <p class="muted">
            <Words :text="t(constants.length ? 'why.backtest.valuesHelp' : 'why.backtest.noConstants')" />
          </p>
          <div class="question-form">
            <v-text-field
              v-for="{ name, written } in constants"
              :key="name"
              :model-value="ranges.get(name) ?? ''"
              :label="name"
              :placeholder="written"
              persistent-placeholder
              spellcheck="false"
              @update:model-value="ranges.set(name, $event)"
            />
            <TimeField v-model="split" :label="t('why.backtest.split')" />
            <v-btn type="submit" color="primary" height="40" :disabled="!prepared">{{
              t('why.backtest.action')
            }}</v-btn>
          </div>
          <p v-if="!prepared" class="muted">
            {{ t(sample ? 'why.backtest.needsIncidents' : 'why.backtest.needsEvents') }}
          </p>
        </form>
      </Panel>
    </template>
    <Panel
      v-if="result.request"
      :title="t('why.backtest.scores')"
      :asked="result"
      :request="withoutBulk(result.request)"
      flush
    >
      <p v-if="prepared !== submitted" class="px-4 pb-3 font-weight-bold">{{ t('why.backtest.outdated') }}</p>
      <Scores v-if="result.data" :result="result.data" />
    </Panel>
  </Page>
</template>

<style scoped>
.inputs {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 420px), 1fr));
  gap: 16px;
}
</style>
