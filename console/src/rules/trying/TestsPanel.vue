<!-- The author's tests, which run against the program in the editor. -->
<script setup lang="ts">
import { ref, shallowRef } from 'vue';
import { asApiError, request, type ApiError } from '@/api/client';
import Empty from '@/frame/components/Empty.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import Words from '@/frame/components/Words.vue';
import { confirm } from '@/frame/dialogs';
import { t } from '@/frame/texts';
import { isTable, linesOf, type Sample } from './sample';
import { emptyScenario, inputLinesMax, scenarioOf, testsMax } from './scenarios';
import TestCard from './TestCard.vue';
import { useUploads, withUploads } from './uploads';

const props = defineProps<{ source: string; sample?: Sample }>();
const uploads = useUploads();
const tests = defineModel<string[]>({ required: true });
const trouble = shallowRef<ApiError>();
const chooser = ref<HTMLInputElement>();
/** Cards begin anew when one is removed, so that none keeps the verdict of another. */
const removals = ref(0);

async function add(making: Promise<string> | string | undefined): Promise<void> {
  trouble.value = undefined;
  try {
    const scenario = await making;
    if (scenario !== undefined) tests.value = [...tests.value, scenario];
  } catch (thrown) {
    trouble.value = asApiError(thrown);
  }
  if (chooser.value) chooser.value.value = '';
}

function fromSample(sample: Sample): Promise<string> {
  const isCut = linesOf(sample.events).length > inputLinesMax;
  const title = isCut ? t('rules.tests.ofFirstLines', { count: inputLinesMax }) : t('rules.tests.ofSample');
  return scenarioOf(title, props.source, sample, uploads());
}

async function remove(index: number): Promise<void> {
  const [title, text, action] = ['title', 'text', 'action'].map((part) => t(`rules.tests.remove.${part}`));
  if (!(await confirm({ title, text, action, danger: true }))) return;
  tests.value = tests.value.toSpliced(index, 1);
  removals.value++;
}

const requestOf = (scenario: string) =>
  request('post', '/api/v1/sandbox/test', withUploads(uploads(), { source: props.source, scenario }));
</script>

<template>
  <Panel :title="t('rules.tests.tab')" :request="tests.length ? tests.map(requestOf) : undefined">
    <div class="stack">
      <Empty v-if="!tests.length" :text="t('rules.tests.none')" />
      <TestCard
        v-for="(scenario, index) in tests"
        :key="`${removals} ${index}`"
        :model-value="scenario"
        :source="source"
        @update:model-value="tests = tests.with(index, $event)"
        @remove="remove(index)"
      />
      <Trouble v-if="trouble" :error="trouble" />
      <div v-if="tests.length < testsMax" class="row">
        <v-btn
          v-if="sample && !isTable(sample.events)"
          variant="tonal"
          color="primary"
          @click="add(fromSample(sample))"
        >
          {{ t('rules.tests.fromSample') }}
        </v-btn>
        <v-btn variant="tonal" @click="add(emptyScenario(t('rules.tests.untitled')))">{{
          t('rules.tests.write')
        }}</v-btn>
        <v-btn variant="tonal" @click="chooser?.click()">{{ t('rules.tests.open') }}</v-btn>
        <input ref="chooser" type="file" accept=".scn" hidden @change="add(chooser?.files?.[0]?.text())" />
      </div>
      <p v-else>{{ t('rules.tests.full', { count: testsMax }) }}</p>
      <p v-if="tests.length" class="muted"><Words :text="t('rules.tests.kept')" /></p>
    </div>
  </Panel>
</template>
