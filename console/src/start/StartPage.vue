<!-- From a file to a deployed rule in three steps. -->
<script setup lang="ts">
import { mdiArrowRight, mdiCheck } from '@mdi/js';
import { computed, ref, watch } from 'vue';
import { setQuery, useQuery } from '@/frame/address';
import Page from '@/frame/components/Page.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import DataStep from './data/DataStep.vue';
import DeployedPanel from './deploy/DeployedPanel.vue';
import DeployStep from './deploy/DeployStep.vue';
import { offeredFile, useFileDrop } from './drop';
import DropZone from './DropZone.vue';
import FileButton from './FileButton.vue';
import { useGuide } from './guide';
import QuestionStep from './question/QuestionStep.vue';

const guide = useGuide();
useFileDrop();
watch(
  offeredFile,
  (file) => {
    offeredFile.value = undefined;
    if (file) void guide.open(file);
  },
  { immediate: true },
);

const steps = ['data', 'question', 'deploy'];
const wanted = useQuery('step', steps[0]);
const current = computed(() =>
  guide.deployed ? steps.length : guide.isReady ? Math.max(steps.indexOf(wanted.value), 0) : 0,
);
const go = (index: number) => setQuery({ step: index ? steps[index] : '' }, true);

const content = ref<HTMLElement>();
watch(
  [current, () => guide.upload],
  () => {
    content.value?.focus({ preventScroll: true });
    scrollTo(0, 0);
  },
  { flush: 'post' },
);
</script>

<template>
  <Page :title="t('start.titles.page')" :lead="t('start.lead')">
    <template v-if="guide.upload" #actions><FileButton variant="tonal" :text="t('start.otherFile')" /></template>
    <ol class="steps">
      <li v-for="(step, index) in steps" :key="step" :class="{ reached: index <= current }">
        <button
          type="button"
          :aria-current="index === current ? 'step' : undefined"
          :disabled="!guide.isReady || current === steps.length"
          @click="go(index)"
        >
          <span class="mark" aria-hidden="true">
            <v-icon v-if="index < current" :icon="mdiCheck" size="16" /><template v-else>{{ index + 1 }}</template>
          </span>
          {{ t(`start.steps.${step}`) }}
        </button>
      </li>
    </ol>
    <v-alert v-if="guide.refusal" type="error"><Words :text="guide.refusal" /></v-alert>
    <div
      ref="content"
      class="stack content"
      tabindex="-1"
      role="group"
      :aria-label="t(`start.steps.${steps[current] ?? 'deploy'}`)"
    >
      <DropZone v-if="!guide.upload" />
      <DataStep v-else-if="current === 0" :upload="guide.upload" />
      <QuestionStep v-else-if="current === 1" v-model="guide.settings!" :data="guide.data!" />
      <DeployStep v-else-if="!guide.deployed" :data="guide.data!" :settings="guide.settings!" />
      <DeployedPanel v-else v-bind="guide.deployed" :data="guide.data!" :settings="guide.settings!" />
    </div>
    <div v-if="guide.upload && current < 2" class="row">
      <v-btn v-if="current" variant="text" @click="go(current - 1)">{{ t('start.back') }}</v-btn>
      <v-btn
        class="ml-auto"
        color="primary"
        :append-icon="mdiArrowRight"
        :disabled="!guide.isReady"
        @click="go(current + 1)"
      >
        {{ t(`start.next.${steps[current]}`) }}
      </v-btn>
    </div>
  </Page>
</template>

<style scoped>
.steps {
  display: grid;
  grid-template-columns: repeat(3, 1fr);
  gap: 8px;
  list-style: none;
}
.steps button {
  display: flex;
  align-items: center;
  gap: 8px;
  width: 100%;
  padding: 8px 0;
  border-bottom: 3px solid var(--line);
  color: var(--muted);
  font-weight: 600;
}
.reached button {
  border-color: rgb(var(--v-theme-primary));
  color: inherit;
}
.mark {
  display: grid;
  flex: none;
  place-items: center;
  width: 24px;
  height: 24px;
  border-radius: 50%;
  background: var(--line);
  font-size: 0.8rem;
}
.reached .mark {
  background: rgb(var(--v-theme-primary));
  color: rgb(var(--v-theme-on-primary));
}
.content {
  outline: none;
}
</style>
