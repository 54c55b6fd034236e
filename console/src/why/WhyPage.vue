<!-- Why a rule did not match: its program runs over the recorded events again while the server looks on. -->
<script setup lang="ts">
import { mdiReplay } from '@mdi/js';
import { computed, reactive, watchEffect } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { setQuery, useQuery } from '@/frame/address';
import Choice from '@/frame/components/Choice.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import TimeField from '@/frame/components/TimeField.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { formatDuration } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { isoTime } from '@/frame/time';
import RecordingNote from '@/rules/trying/RecordingNote.vue';
import { withoutBulk } from '@/rules/trying/trial';
import Attempts from './answer/Attempts.vue';
import Verdict from './answer/Verdict.vue';
import './form.css';
import NoPipelines from './NoPipelines.vue';
import ProgramNote from './ProgramNote.vue';
import { programOf, useChosenPipeline } from './programs';

const spansMs: Record<string, number> = {
  '1m': 60_000,
  '10m': 600_000,
  '1h': 3_600_000,
  '6h': 21_600_000,
  '1d': 86_400_000,
};
const spanDefault = '10m';
/** The recording reaches so many spans to either side: an attempt that begins in the span may end far outside. */
const reach = 3;

const { id, items, versions, versionItems, versionAt, draft, error, retry, hasNone } = useChosenPipeline();
const [rule, where, around, wanted] = ['rule', 'where', 'around', 'version'].map((name) => useQuery(name));
const span = useQuery('span', spanDefault);

const version = computed(() =>
  wanted.value === 'draft' && draft.value ? undefined : versionAt(wanted.value, around.value),
);
const program = computed(() =>
  version.value ? programOf(version.value) : versions.value.length ? draft.value : undefined,
);
const programItems = computed(() => [
  ...versionItems.value,
  ...(draft.value ? [{ value: 'draft', title: draft.value.title }] : []),
]);
const uploads = computed(() => ({ pipeline: id.value, version: version.value?.version }));
const outline = useAnswer(
  () =>
    program.value &&
    request('post', '/api/v1/sandbox/run', { query: uploads.value, body: { source: program.value.source } }),
);
const rules = computed(() => outline.data?.streams.map(({ name }) => ({ value: name, title: name })) ?? []);
const spans = computed(() =>
  Object.entries(spansMs).map(([value, ms]) => ({ value, title: `± ${formatDuration(ms)}` })),
);

const form = reactive({ rule: '', where: '', around: '', span: '' });
watchEffect(() => (form.rule = rule.value || (rules.value.at(-1)?.value ?? '')));
watchEffect(() => Object.assign(form, { where: where.value, around: around.value, span: span.value }));

const stretch = computed(() => {
  const [middle, ms] = [Date.parse(around.value), reach * (spansMs[span.value] ?? spansMs[spanDefault])];
  return Number.isNaN(middle) ? {} : { from: isoTime(middle - ms), until: isoTime(middle + ms) };
});
const recording = useAnswer(() => {
  const parts = { path: { id: id.value }, query: { ...stretch.value, limit: 100_000 } };
  return id.value && rule.value ? request('get', '/api/v1/pipelines/{id}/recording', parts) : null;
});
const why = useAnswer(() => {
  if (!program.value || !recording.data?.count) return null;
  const when = around.value ? { around: around.value, span: span.value } : {};
  const question = { rule: rule.value, where: where.value, ...when };
  const body = { ...question, source: program.value.source, format: 'jsonl' as const, events: recording.data.events };
  return request('post', '/api/v1/sandbox/whynot', { query: uploads.value, body });
});

async function ask(): Promise<void> {
  const before = recording.request;
  await setQuery({ ...form, pipeline: id.value, span: form.span === spanDefault ? '' : form.span }, true);
  // The same stretch may have more events by now.
  if (recording.request === before) await recording.reload();
}
</script>

<template>
  <Page :title="t('why.titles.why')" :lead="t('why.lead')">
    <template v-if="why.data" #actions>
      <v-btn variant="tonal" :prepend-icon="mdiReplay" :to="{ path: '/replay', query: { pipeline: id, ...stretch } }">
        {{ t('why.toReplay') }}
      </v-btn>
    </template>
    <Trouble v-if="error" :error="error" :retry="retry" />
    <NoPipelines v-if="hasNone" />
    <Panel v-else :title="t('why.question')" :request="recording.request">
      <div class="stack">
        <form class="question-form" @submit.prevent="ask">
          <Choice
            :model-value="id"
            :label="t('why.pipeline')"
            :items="items"
            @update:model-value="setQuery({ pipeline: $event, rule: '', version: '' })"
          />
          <Choice v-model="wanted" :label="t('why.program')" :items="programItems" />
          <Choice v-model="form.rule" :label="t('why.rule')" :items="rules" />
          <v-text-field
            v-model="form.where"
            :label="t('why.where')"
            placeholder='machine == "press"'
            persistent-placeholder
            spellcheck="false"
          />
          <TimeField v-model="form.around" :label="t('why.around')" />
          <Choice v-if="form.around" v-model="form.span" :label="t('why.span')" :items="spans" />
          <v-btn type="submit" color="primary" height="40" :disabled="!form.rule">{{ t('why.ask') }}</v-btn>
        </form>
        <Trouble v-if="outline.error" :error="outline.error" :retry="outline.reload" />
        <p v-else-if="outline.data?.ok === false && !rule">{{ t('why.untriable') }}</p>
        <Trouble v-if="recording.error" :error="recording.error" :retry="recording.reload" />
        <div v-else-if="recording.data">
          <RecordingNote :recording="recording.data" />
          <p v-if="why.request" class="muted">{{ t('why.ranWith', { program: program?.title }) }}</p>
          <ProgramNote
            v-if="version"
            :versions="versions"
            :used="version"
            :wanted="wanted"
            :first="around"
            :last="around"
          />
        </div>
        <p v-else-if="recording.loading" class="muted" role="status">{{ t('frame.loading') }}</p>
      </div>
    </Panel>
    <Panel v-if="why.request" :title="t('why.answer')" :asked="why" :request="withoutBulk(why.request)">
      <Verdict v-if="why.data" v-bind="why.data" />
    </Panel>
    <Attempts v-if="why.data" :answer="why.data.answer" />
  </Page>
</template>
