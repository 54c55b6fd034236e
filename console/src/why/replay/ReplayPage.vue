<!-- A recorded stretch, run with the program as it was then and with the one in the editor. -->
<script setup lang="ts">
import { mdiPencilOutline } from '@mdi/js';
import { computed, reactive, watchEffect } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { setQuery, useQuery } from '@/frame/address';
import Choice from '@/frame/components/Choice.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import TimeField from '@/frame/components/TimeField.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { t } from '@/frame/texts';
import ComparisonPanel from '@/rules/trying/ComparisonPanel.vue';
import OutputList from '@/rules/trying/OutputList.vue';
import { outputsOf } from '@/rules/trying/outputs';
import RecordingNote from '@/rules/trying/RecordingNote.vue';
import RunSummary from '@/rules/trying/RunSummary.vue';
import { withoutBulk } from '@/rules/trying/trial';
import { provideUploads } from '@/rules/trying/uploads';
import '../form.css';
import NoPipelines from '../NoPipelines.vue';
import ProgramNote from '../ProgramNote.vue';
import { programOf, useChosenPipeline, type Program } from '../programs';

const { id, items, versions, versionItems, versionAt, draft, error, retry, hasNone } = useChosenPipeline();
const [from, until, wanted] = ['from', 'until', 'version'].map((name) => useQuery(name));
const form = reactive({ from: '', until: '' });
watchEffect(() => Object.assign(form, { from: from.value, until: until.value }));

const recording = useAnswer(() => {
  const parts = { path: { id: id.value }, query: { from: from.value, until: until.value, limit: 100_000 } };
  return id.value ? request('get', '/api/v1/pipelines/{id}/recording', parts) : null;
});
const version = computed(() => (recording.data?.count ? versionAt(wanted.value, recording.data.first) : undefined));
const then = computed(() => version.value && programOf(version.value));
const files = useAnswer(() =>
  version.value?.current === false ? request('get', '/api/v1/pipelines/{id}/files', { path: { id: id.value } }) : null,
);
/** An upload makes a new version with the same source. */
const mayDifferInFiles = computed(() => Boolean(files.data?.files.length));
/** Without a draft the editor has the version that runs. */
const now = computed(() => {
  const edited = then.value && (draft.value ?? programOf(versions.value.at(-1)!));
  return edited?.source === then.value?.source && !mayDifferInFiles.value ? undefined : edited;
});

provideUploads(() => ({ pipeline: id.value }));
const sample = computed(() => recording.data && ({ events: recording.data.events, format: 'jsonl' } as const));

const useReplay = (program: () => Program | undefined) =>
  useAnswer(() => {
    const [source, events] = [program()?.source, recording.data?.events];
    if (source === undefined) return null;
    const query = { pipeline: id.value, version: program()?.version };
    return request('post', '/api/v1/sandbox/run', { query, body: { source, events, format: 'jsonl', limit: 10_000 } });
  });
const sides = [
  { name: 'then', program: then, run: useReplay(() => then.value) },
  { name: 'now', program: now, run: useReplay(() => now.value) },
];

async function replay(): Promise<void> {
  const before = recording.request;
  await setQuery({ ...form, pipeline: id.value }, true);
  // The same stretch may have more events by now.
  if (recording.request === before) await recording.reload();
}
</script>

<template>
  <Page :title="t('why.titles.replay')" :lead="t('why.replay.lead')">
    <template v-if="versions.length" #actions>
      <v-btn variant="tonal" :prepend-icon="mdiPencilOutline" :to="`/rules/${id}`">{{
        t('rules.titles.editor')
      }}</v-btn>
    </template>
    <Trouble v-if="error" :error="error" :retry="retry" />
    <NoPipelines v-if="hasNone" />
    <Panel v-else :title="t('why.replay.stretch')" :request="recording.request">
      <div class="stack">
        <form class="question-form" @submit.prevent="replay">
          <Choice
            :model-value="id"
            :label="t('why.pipeline')"
            :items="items"
            @update:model-value="setQuery({ pipeline: $event, version: '' })"
          />
          <Choice v-model="wanted" :label="t('why.program')" :items="versionItems" />
          <TimeField v-model="form.from" :label="t('why.replay.from')" />
          <TimeField v-model="form.until" :label="t('why.replay.until')" />
          <v-btn type="submit" color="primary" height="40">{{ t('why.replay.action') }}</v-btn>
        </form>
        <Trouble v-if="recording.error && !error" :error="recording.error" :retry="recording.reload" />
        <div v-else-if="recording.data">
          <RecordingNote :recording="recording.data" />
          <template v-if="version">
            <p class="muted">{{ t('why.replay.fromEmpty') }}</p>
            <ProgramNote
              :versions="versions"
              :used="version"
              :wanted="wanted"
              :first="recording.data.first"
              :last="recording.data.last"
            />
          </template>
        </div>
        <p v-else-if="recording.loading" class="muted" role="status">{{ t('frame.loading') }}</p>
      </div>
    </Panel>
    <ComparisonPanel
      v-if="then && now && then.source !== now.source && sample && sides[0].run.data?.ok && sides[1].run.data?.ok"
      :title="t('why.replay.difference')"
      :earlier="then.source"
      :source="now.source"
      :sample="sample"
    />
    <p v-if="then && now && mayDifferInFiles" class="muted">
      {{ t(then.source === now.source ? 'why.replay.ownFiles' : 'why.replay.currentFiles') }}
    </p>
    <p v-if="then && !now" class="muted">{{ t('why.replay.sameProgram') }}</p>
    <div class="sides">
      <template v-for="{ name, program, run } in sides" :key="name">
        <Panel
          v-if="program.value"
          :title="t(`why.replay.${name}`, { program: program.value.title })"
          :asked="run"
          :request="withoutBulk(run.request)"
        >
          <div v-if="run.data" class="stack">
            <RunSummary :run="run.data" />
            <OutputList :outputs="outputsOf(run.data)" :partial="run.data.truncated || recording.data?.truncated" />
          </div>
        </Panel>
      </template>
    </div>
  </Page>
</template>

<style scoped>
.sides {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 420px), 1fr));
  align-items: start;
  gap: 16px;
}
</style>
