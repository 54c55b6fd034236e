<!-- The editor, and beside it what its program does: results, tests, and the plan for the state. -->
<script setup lang="ts">
import { mdiHistory, mdiRocketLaunchOutline } from '@mdi/js';
import { computed, reactive, ref, shallowRef, watch } from 'vue';
import { useRouter } from 'vue-router';
import { asApiError, type ApiError } from '@/api/client';
import type { Shape } from '@/api/types';
import { useQuery } from '@/frame/address';
import Badge from '@/frame/components/Badge.vue';
import Page from '@/frame/components/Page.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { confirm } from '@/frame/dialogs';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { deployPipeline, deployVersion } from './deployment';
import { draftOf, filesOf, keepDraft, keepFiles, newPipeline } from './drafts';
import ProgramPanel from './editor/ProgramPanel.vue';
import DraftFiles from './files/DraftFiles.vue';
import { isNamedIn } from './files/table-files';
import type { Version } from './pipelines';
import ComparisonPanel from './trying/ComparisonPanel.vue';
import ResultsPanel from './trying/ResultsPanel.vue';
import type { Sample } from './trying/sample';
import SamplePanel from './trying/SamplePanel.vue';
import TestsPanel from './trying/TestsPanel.vue';
import { provideUploads } from './trying/uploads';
import Differences from './versions/Differences.vue';
import PlanPanel from './versions/PlanPanel.vue';

const props = defineProps<{ pipeline?: Shape<'Pipeline'>; running?: Version }>();
const emit = defineEmits<{ deployed: [] }>();
const session = useSession();
const router = useRouter();

const id = props.pipeline?.id ?? newPipeline;
const draft = reactive({ name: '', tests: [] as string[], ...draftOf(id) });
const isKept = ref(true);
watch(draft, () => (isKept.value = keepDraft(id, draft)), { flush: 'sync' });

const example = `stream Hot = Reading
    .where(celsius > 90)
    .alert(message: "{machine} has {celsius} degrees")
    .emit(machine: machine, celsius: celsius)
`;
const original = computed(() => props.running?.source ?? example);
const source = computed({
  get: () => draft.source ?? original.value,
  set(text) {
    const isOriginal = text === original.value;
    draft.begunFrom = isOriginal ? undefined : (draft.begunFrom ?? props.running?.version);
    draft.source = isOriginal ? undefined : text;
  },
});
// The draft stays in the editor until the version that was made of it has come back.
watch(original, (text) => text === draft.source && (source.value = text));

const files = shallowRef(filesOf(id));
const areFilesKept = ref(true);
watch(files, () => (areFilesKept.value = keepFiles(id, files.value)), { flush: 'sync', immediate: true });
const usedFiles = computed(() => files.value.filter(({ path }) => isNamedIn(source.value, path)));
provideUploads(() => ({ pipeline: props.pipeline?.id, files: usedFiles.value }));
const filesPanel = ref<InstanceType<typeof DraftFiles>>();
const isChanged = computed(() => draft.source !== undefined || usedFiles.value.length > 0);

const tabs = props.pipeline ? ['results', 'tests', 'plan'] : ['results', 'tests'];
const tab = useQuery('tab', 'results');
const sample = shallowRef<Sample>();
const samplePanel = ref<InstanceType<typeof SamplePanel>>();

const mayDeploy = computed(() => session.may('deploy') && !props.pipeline?.read_only);
const isNameMissing = ref(false);
const trouble = shallowRef<ApiError>();

async function deploy(): Promise<void> {
  trouble.value = undefined;
  if (props.pipeline) {
    const known = { begunFrom: draft.begunFrom, running: original.value, sample: sample.value, files: usedFiles.value };
    if (!(await deployVersion(props.pipeline, source.value, known))) return;
    files.value = files.value.filter((file) => !known.files.includes(file));
    void filesPanel.value?.reload();
    return emit('deployed');
  }
  isNameMissing.value = !draft.name.trim();
  const deployed = isNameMissing.value
    ? undefined
    : await deployPipeline(draft.name.trim(), source.value, undefined, usedFiles.value);
  if (!deployed) return;
  keepDraft(deployed, { tests: draft.tests });
  keepDraft(newPipeline, {});
  keepFiles(newPipeline, []);
  await router.push(`/rules/${deployed}`);
}

async function discard(): Promise<void> {
  const [title, text, action] = ['title', 'text', 'action'].map((part) => t(`rules.draft.discard.${part}`));
  if (!(await confirm({ title, text, action, danger: true }))) return;
  source.value = original.value;
  files.value = [];
}

const hasFiles = (event: DragEvent) => event.dataTransfer?.types.includes('Files');

function drop(event: DragEvent): void {
  if (!hasFiles(event)) return;
  event.preventDefault();
  event.stopPropagation();
  void samplePanel.value?.take(event.dataTransfer?.files[0]);
}
</script>

<template>
  <Page
    :title="pipeline?.name ?? t('rules.list.new')"
    :back="{ to: '/rules', text: t('rules.titles.list') }"
    @dragover.capture="hasFiles($event) && $event.preventDefault()"
    @drop.capture="drop"
  >
    <template v-if="running" #lead>
      {{ t('rules.editor.runs', { version: running.version }) }}
      <Badge v-if="isChanged" tone="warning">{{ t('rules.draft.badge') }}</Badge>
    </template>
    <template #actions>
      <v-btn v-if="isChanged" variant="text" @click="discard">
        {{ t('rules.draft.discard.action') }}
      </v-btn>
      <v-btn v-if="pipeline" variant="tonal" :prepend-icon="mdiHistory" :to="`/rules/${id}/versions`">
        {{ t('rules.titles.versions') }}
      </v-btn>
      <v-text-field
        v-if="mayDeploy && !pipeline"
        v-model="draft.name"
        :label="t('rules.deploy.name')"
        :error-messages="isNameMissing && !draft.name ? t('rules.deploy.needsName') : ''"
        width="220"
      />
      <v-btn
        v-if="mayDeploy && (!pipeline || isChanged)"
        color="primary"
        :prepend-icon="mdiRocketLaunchOutline"
        @click="deploy().catch((thrown) => (trouble = asApiError(thrown)))"
      >
        {{ t('rules.deploy.action') }}
      </v-btn>
    </template>
    <Trouble v-if="trouble" :error="trouble" />
    <v-alert v-if="!isKept" type="warning" :text="t('rules.draft.notKept')" />
    <v-alert v-if="!areFilesKept" type="warning" :text="t('rules.files.notKept')" />
    <v-alert
      v-if="running && draft.begunFrom && draft.begunFrom !== running.version"
      type="warning"
      :text="t('rules.draft.overtaken', { begun: draft.begunFrom, version: running.version })"
    />
    <div class="bench">
      <div class="stack">
        <ProgramPanel v-model="source" />
        <DraftFiles ref="filesPanel" v-model="files" :source="source" :pipeline="pipeline?.id" />
      </div>
      <div class="stack">
        <SamplePanel ref="samplePanel" :own="pipeline?.id" @taken="sample = $event" />
        <v-tabs v-model="tab" density="compact">
          <v-tab v-for="name in tabs" :key="name" :value="name">{{ t(`rules.${name}.tab`) }}</v-tab>
        </v-tabs>
        <TestsPanel v-if="tab === 'tests'" v-model="draft.tests" :source="source" :sample="sample" />
        <template v-else-if="tab === 'plan' && running">
          <PlanPanel :title="t('rules.plan.title')" :pipeline="id" :running="running" :source="source">
            <Differences v-if="source !== running.source" :earlier="running.source" :later="source" />
          </PlanPanel>
          <ComparisonPanel
            v-if="sample && isChanged"
            :title="t('rules.comparison.title')"
            :earlier="running.source"
            :source="source"
            :sample="sample"
          />
        </template>
        <ResultsPanel v-else :source="source" :sample="sample" />
      </div>
    </div>
  </Page>
</template>

<style scoped>
.bench {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 460px), 1fr));
  align-items: start;
  gap: 16px;
}
</style>
