<!-- The alerts that the rule raises on the file, or why there are none. -->
<script setup lang="ts">
import { mdiCodeBraces, mdiMagnifyMinusOutline } from '@mdi/js';
import { computed, ref, watch } from 'vue';
import { useRouter } from 'vue-router';
import { request } from '@/api/client';
import type { Mark } from '@/controls/chart/chart';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { confirm, notify } from '@/frame/dialogs';
import { formatDuration } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { draftOf, keepDraft, keepFiles, newPipeline } from '@/rules/drafts';
import RunSummary from '@/rules/trying/RunSummary.vue';
import { handedOver } from '@/rules/trying/sample';
import StoppedRows from '@/rules/trying/StoppedRows.vue';
import { useTrial, withoutBulk } from '@/rules/trying/trial';
import { provideUploads, withUploads } from '@/rules/trying/uploads';
import { sampleOf, type Dataset } from '../data/dataset';
import { formatValue } from '../format';
import { useGuide } from '../guide';
import AlertList from './AlertList.vue';
import MissingLimits from './MissingLimits.vue';
import { noLimitStream, usedFields } from './program';
import { observed, questions, suggested, tableOf, type Settings } from './questions';
import RuleChart from './RuleChart.vue';
import { sentenceOf } from './sentence';

const props = defineProps<{ data: Dataset; settings: Settings }>();
defineEmits<{ adopt: [settings: Settings] }>();
const guide = useGuide();
const router = useRouter();

const source = computed(() => guide.program());
// Typing a threshold must not serialize the rows again.
const [field, key] = [computed(() => props.settings.field), computed(() => props.settings.key)];
const sample = computed(() => {
  const fields = usedFields(props.data, { field: field.value, key: key.value });
  return sampleOf(props.data, fields, JSON.stringify(guide.files).length);
});
const uploads = () => ({ files: guide.files });
provideUploads(uploads);
const run = useTrial(() =>
  request(
    'post',
    '/api/v1/sandbox/run',
    withUploads(uploads(), { source: source.value, ...sample.value, limit: 10_000 }),
  ),
);
const warnings = computed(() => run.data?.diagnostics.filter(({ severity }) => severity === 'warning') ?? []);

/** The run without the stream that reports missing limits. */
const rule = computed(() => {
  if (!run.data) return undefined;
  const { alerts, alert_count, results, streams, operators } = run.data;
  const other = noLimitStream(props.data);
  return {
    ...run.data,
    alerts: alerts.filter(({ stream }) => stream !== other),
    alert_count: alert_count - (streams.find(({ name }) => name === other)?.results ?? 0),
    results: results.filter(({ event_type }) => event_type !== other),
    operators: operators.filter(({ stream }) => stream !== other),
  };
});
// Each rule emits one result per alert.
const marks = computed((): Mark[] =>
  (rule.value?.alerts ?? []).map(({ timestamp, message }, index) => {
    const value = (rule.value!.results[index]?.fields as { value?: unknown } | undefined)?.value;
    return { time: Date.parse(timestamp), label: message, value: typeof value === 'number' ? value : undefined };
  }),
);
const focus = ref<number>();
watch(source, () => (focus.value = undefined));

const observation = computed(() => {
  const { question } = props.settings;
  const value = observed(props.data, props.settings);
  if (!Number.isFinite(value)) return t('start.trial.tooFew');
  const isDuration = question === 'sustained' || question === 'silence';
  return t(`start.questions.${question}.observed`, { value: isDuration ? formatDuration(value) : formatValue(value) });
});
const suggestion = computed(() => {
  const { data, settings } = props;
  const other = suggested(data, settings.question, settings);
  const adjustable = questions[settings.question].parameters.filter((name) => name !== 'limit' || !tableOf(settings));
  return adjustable.some((name) => other[name] !== settings[name]) ? other : undefined;
});

async function openEditor(): Promise<void> {
  const [title, text, action] = ['title', 'text', 'action'].map((part) => t(`start.trial.replace.${part}`));
  const draft = draftOf(newPipeline);
  if (draft.source && draft.source !== source.value && !(await confirm({ title, text, action, danger: true }))) return;
  if (!keepDraft(newPipeline, { ...draft, source: source.value })) return notify(t('rules.draft.notKept'));
  keepFiles(newPipeline, guide.files); // the editor warns if they do not fit into the browser's storage
  const { events } = sampleOf(props.data, props.data.fields, JSON.stringify(guide.files).length);
  handedOver.file = { name: `${props.data.eventType}.jsonl`, events };
  await router.push(`/rules/${newPipeline}`);
}
</script>

<template>
  <Panel :title="t('start.trial.title')" :asked="run" :request="withoutBulk(run.request)" :aria-busy="run.loading">
    <template #actions>
      <v-btn
        v-if="focus !== undefined"
        variant="text"
        size="small"
        :prepend-icon="mdiMagnifyMinusOutline"
        @click="focus = undefined"
      >
        {{ t('start.trial.wholeFile') }}
      </v-btn>
    </template>
    <div v-if="run.data && rule" class="stack trial">
      <RunSummary v-if="!run.data.ok || run.data.bad_record_count" :run="run.data" />
      <div v-if="run.data.ok">
        <p class="outcome" role="status">
          {{
            run.loading
              ? t('start.trial.running')
              : t('start.trial.alerts', { count: rule.alert_count, rows: run.data.events })
          }}
        </p>
        <p class="muted"><Words :text="sentenceOf(data, settings)" /></p>
        <p v-if="run.data.events < data.rows.length" class="text-warning">
          {{ t('start.data.truncated', { count: run.data.events }) }}
        </p>
        <p v-if="run.data.truncated" class="text-warning">{{ t('start.trial.truncated', { count: marks.length }) }}</p>
      </div>
      <MissingLimits v-if="!run.loading" :run="run.data" :data="data" :settings="settings" />
      <v-alert v-if="warnings.length && !run.loading" type="warning">
        <p v-for="({ message }, index) in warnings" :key="index"><Words lang="en" :text="message" /></p>
      </v-alert>
      <RuleChart :data="data" :settings="settings" :marks="run.loading ? [] : marks" :focus="focus" />
      <AlertList
        v-if="marks.length"
        v-model="focus"
        :marks="marks"
        :has-times="data.hasTimes"
        :partial="run.data.truncated"
      />
      <StoppedRows v-else-if="run.data.ok && !run.loading" :run="rule" :source="source" :sample="sample">
        <div class="row">
          <strong>{{ observation }}</strong>
          <v-btn v-if="suggestion" color="primary" size="small" @click="$emit('adopt', suggestion)">{{
            t('start.trial.adopt')
          }}</v-btn>
        </div>
      </StoppedRows>
      <details v-if="run.data.notes.length">
        <summary class="muted cursor-pointer">{{ t('start.data.notes', { count: run.data.notes.length }) }}</summary>
        <p v-for="note in run.data.notes" :key="note" class="muted mt-1"><Words lang="en" :text="note" /></p>
      </details>
      <details>
        <summary class="muted cursor-pointer">{{ t('start.trial.program') }}</summary>
        <pre class="block my-2" tabindex="0">{{ source }}</pre>
        <v-btn variant="tonal" :prepend-icon="mdiCodeBraces" @click="openEditor">{{ t('start.trial.edit') }}</v-btn>
      </details>
    </div>
  </Panel>
</template>

<style scoped>
.trial {
  gap: 12px;
  overflow-wrap: anywhere;
}
.outcome {
  font-size: 1.35rem;
  font-weight: 600;
}
</style>
