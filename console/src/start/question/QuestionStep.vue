<!-- The choice of a question and its settings, above its results. -->
<script setup lang="ts">
import {
  mdiArrowCollapseDown,
  mdiArrowCollapseUp,
  mdiChartBar,
  mdiFlashOutline,
  mdiSignalOff,
  mdiStarFourPointsOutline,
  mdiSwapHorizontal,
  mdiTimerSand,
} from '@mdi/js';
import { computed } from 'vue';
import FieldGrid from '@/controls/FieldGrid.vue';
import Choice from '@/frame/components/Choice.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';
import CardChoice from '../CardChoice.vue';
import { fieldOf, type Dataset, type Field } from '../data/dataset';
import { choicesOf } from '../format';
import DurationField from './DurationField.vue';
import KeyChoice from './KeyChoice.vue';
import LimitTableFields from './LimitTableFields.vue';
import NumberField from './NumberField.vue';
import {
  countMax,
  fieldsFor,
  obstacleOf,
  questionNames,
  questions,
  suggested,
  tableOf,
  withKey,
  type QuestionName,
  type Settings,
} from './questions';
import RepeatWarning from './RepeatWarning.vue';
import TrialPanel from './TrialPanel.vue';

const props = defineProps<{ data: Dataset }>();
const settings = defineModel<Settings>({ required: true });
const question = computed(() => questions[settings.value.question]);

const icons: Record<QuestionName, string> = {
  above: mdiArrowCollapseUp,
  below: mdiArrowCollapseDown,
  sustained: mdiTimerSand,
  jump: mdiFlashOutline,
  silence: mdiSignalOff,
  burst: mdiChartBar,
  change: mdiSwapHorizontal,
  novel: mdiStarFourPointsOutline,
};
const cards = computed(() =>
  questionNames.map((value) => {
    const obstacle = obstacleOf(props.data, value);
    const text = t(obstacle ? `start.question.needs.${obstacle}` : `start.questions.${value}.text`);
    return { value, title: t(`start.questions.${value}.title`), text, icon: icons[value], disabled: Boolean(obstacle) };
  }),
);

const named = (fields: Field[]) => choicesOf(fields.map(({ name }) => name));
const isFilter = computed(() => question.value.field === 'filter');
const fields = computed(() => [
  ...(isFilter.value ? [{ value: '', title: t('start.question.allRows') }] : []),
  ...named(fieldsFor(props.data, settings.value.question)),
]);
const values = computed(() => choicesOf(fieldOf(props.data, settings.value.field)?.distinct.slice(0, 200) ?? []));

const set = (changes: Partial<Settings>) => (settings.value = { ...settings.value, ...changes });
/** Other rows need other thresholds. */
const suggest = (changes: Partial<Settings>) =>
  set(suggested(props.data, settings.value.question, { ...settings.value, ...changes }));
function ask(name: QuestionName): void {
  const { key, table } = settings.value;
  set(suggested(props.data, name, questions[name].field === question.value.field ? settings.value : { key, table }));
}
const setKey = (key: string[]) => set(withKey(props.data, settings.value, key));
</script>

<template>
  <Panel :title="t('start.question.title')" flush>
    <CardChoice
      class="px-4 pb-5"
      :model-value="settings.question"
      :label="t('start.steps.question')"
      :items="cards"
      @update:model-value="ask"
    />
    <FieldGrid class="align-start">
      <Choice
        v-if="question.field"
        :model-value="settings.field"
        :label="t(isFilter ? 'start.question.filter' : 'start.data.column')"
        :items="fields"
        @update:model-value="suggest({ field: $event, value: undefined })"
      />
      <Choice
        v-if="isFilter && settings.field"
        :model-value="settings.value"
        :label="t('start.question.value')"
        :items="values"
        @update:model-value="suggest({ value: $event })"
      />
      <template v-for="name in question.parameters" :key="name">
        <DurationField
          v-if="name === 'duration'"
          :model-value="settings.duration"
          @update:model-value="set({ duration: $event })"
        />
        <NumberField
          v-else-if="name !== 'limit' || !tableOf(settings)"
          :model-value="settings[name]"
          :label="t(`start.question.${name}`)"
          :range="name === 'count' ? [2, countMax] : undefined"
          @update:model-value="set({ [name]: $event })"
        />
      </template>
      <KeyChoice :model-value="settings.key" :data="data" :except="settings.field" @update:model-value="setKey" />
    </FieldGrid>
    <RepeatWarning :data="data" :settings="settings" @adopt="setKey" />
    <LimitTableFields
      v-if="question.parameters.includes('limit')"
      :model-value="settings.table"
      :data="data"
      :rule-key="settings.key"
      @update:model-value="set({ table: $event })"
    />
  </Panel>
  <TrialPanel :data="data" :settings="settings" @adopt="set" />
</template>
