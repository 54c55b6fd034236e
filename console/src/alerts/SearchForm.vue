<!-- What is typed here goes into the address, from which the page takes its search. -->
<script setup lang="ts">
import { mdiMagnify, mdiTuneVariant } from '@mdi/js';
import { computed, reactive, ref, watch } from 'vue';
import { setQuery } from '@/frame/address';
import Choice from '@/frame/components/Choice.vue';
import TimeField from '@/frame/components/TimeField.vue';
import { t } from '@/frame/texts';
import type { Search } from './alert';
import { severityItems, stateItems, usePipelineItems } from './choices';
import { rangeItems } from './ranges';

const props = defineProps<{ search: Required<Search>; last: string; rules: string[] }>();
const given = computed(() => ({ ...props.search, last: props.last }));
const typed = reactive({ ...given.value });
watch(given, (now) => Object.assign(typed, now));

const pipelines = usePipelineItems(() => typed.pipeline);

/** On a telephone, where all fields would fill the screen. */
const showsAll = ref(
  Object.entries(given.value).some(([name, value]) => name !== 'value' && name !== 'group' && value !== ''),
);
const isNarrowed = computed(() => Object.values(given.value).some(Boolean));
const isBackwards = computed(() => Date.parse(typed.from) > Date.parse(typed.until));

function submit() {
  if (typed.last) typed.from = typed.until = '';
  return setQuery({ ...typed, rule: typed.rule.trim(), value: typed.value.trim() }, true);
}
const clear = () => setQuery(Object.fromEntries(Object.keys(typed).map((name) => [name, ''])), true);
</script>

<template>
  <form role="search" :class="{ folded: !showsAll }" @submit.prevent="submit">
    <v-text-field
      v-model="typed.value"
      :label="t('alerts.search.value')"
      :placeholder="t('alerts.search.valueHint')"
      persistent-placeholder
      spellcheck="false"
      autocapitalize="off"
    />
    <Choice
      v-model="typed.pipeline"
      class="further"
      :label="t('alerts.pipeline')"
      :items="pipelines"
      @change="submit"
    />
    <div class="further pair">
      <v-text-field
        v-model="typed.rule"
        :label="t('alerts.rule')"
        list="known-rules"
        autocomplete="off"
        spellcheck="false"
        autocapitalize="off"
      />
      <datalist id="known-rules"><option v-for="rule in rules" :key="rule" :value="rule" /></datalist>
      <v-text-field v-model="typed.key" :label="t('alerts.key')" spellcheck="false" autocapitalize="off" />
    </div>
    <div class="further pair">
      <Choice
        v-model="typed.state"
        :label="t('alerts.columns.state')"
        :items="stateItems(typed.state)"
        @change="submit"
      />
      <Choice
        v-model="typed.severity"
        :label="t('alerts.columns.severity')"
        :items="severityItems(typed.severity)"
        @change="submit"
      />
    </div>
    <Choice
      v-model="typed.last"
      class="further"
      :label="t('alerts.ranges.title')"
      :items="rangeItems()"
      @change="submit"
    />
    <TimeField v-if="!typed.last" v-model="typed.from" class="further" :label="t('alerts.search.from')" />
    <TimeField
      v-if="!typed.last"
      v-model="typed.until"
      class="further"
      :label="t('alerts.search.until')"
      :error-messages="isBackwards ? t('alerts.search.backwards') : ''"
    />
    <div class="row buttons">
      <v-btn type="submit" color="primary" height="40" :prepend-icon="mdiMagnify">{{ t('alerts.search.go') }}</v-btn>
      <v-btn v-if="isNarrowed" variant="text" height="40" @click="clear">{{ t('alerts.search.clear') }}</v-btn>
      <v-btn
        v-if="!showsAll"
        class="d-sm-none"
        variant="text"
        height="40"
        :prepend-icon="mdiTuneVariant"
        @click="showsAll = true"
        >{{ t('alerts.search.more') }}</v-btn
      >
      <span v-if="search.group" class="muted">{{ t('alerts.search.oneGroup') }}</span>
    </div>
  </form>
</template>

<style scoped>
form {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(max(270px, 23%), 1fr));
  align-items: start;
  gap: 14px 12px;
  padding: 18px 16px 16px;
  border: 1px solid var(--line);
  border-radius: 10px;
  background: rgb(var(--v-theme-surface));
}
.pair {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 12px;
}
@media (max-width: 599px) {
  .folded .further {
    display: none;
  }
}
</style>
