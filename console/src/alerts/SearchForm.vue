<!-- What is typed here goes into the address, from which the page takes its search. -->
<script setup lang="ts">
import { mdiMagnify, mdiTuneVariant } from '@mdi/js';
import { computed, reactive, ref, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive } from '@/api/live';
import { setQuery } from '@/frame/address';
import Choice from '@/frame/components/Choice.vue';
import TimeField from '@/frame/components/TimeField.vue';
import { t } from '@/frame/texts';
import type { Search } from './alert';

const props = defineProps<{ search: Required<Search>; rules: string[] }>();
const live = useLive();
const typed = reactive({ ...props.search });
watch(
  () => props.search,
  (now) => Object.assign(typed, now),
);

// The live overview has a first page of pipelines only.
const all = useAnswer(() =>
  live.overview?.pagination.has_more ? request('get', '/api/v1/pipelines', { query: { limit: 1000 } }) : null,
);
const pipelines = computed(() => {
  const known = (all.data?.pipelines ?? live.overview?.programs ?? []).map(({ id, name }) => ({
    value: id,
    title: name,
  }));
  const isKnown = !typed.pipeline || known.some(({ value }) => value === typed.pipeline);
  return [
    { value: '', title: t('alerts.search.all') },
    ...known.sort((a, b) => a.title.localeCompare(b.title)),
    ...(isKnown ? [] : [{ value: typed.pipeline, title: typed.pipeline }]),
  ];
});

/** On a telephone, where all fields would fill the screen. */
const showsAll = ref(Object.entries(props.search).some(([name, value]) => name !== 'value' && value !== ''));
const isNarrowed = computed(() => Object.values(props.search).some(Boolean));
const isBackwards = computed(() => Date.parse(typed.from) > Date.parse(typed.until));

const submit = () => setQuery({ ...typed, rule: typed.rule.trim(), value: typed.value.trim() }, true);
const clear = () => setQuery(Object.fromEntries(Object.keys(typed).map((name) => [name, ''])), true);
</script>

<template>
  <form role="search" :class="{ folded: !showsAll }" @submit.prevent="submit">
    <v-text-field
      v-model="typed.value"
      class="value"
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
    <v-text-field
      v-model="typed.rule"
      class="further"
      :label="t('alerts.rule')"
      list="known-rules"
      autocomplete="off"
      spellcheck="false"
      autocapitalize="off"
    />
    <datalist id="known-rules"><option v-for="rule in rules" :key="rule" :value="rule" /></datalist>
    <v-text-field
      v-model="typed.key"
      class="further"
      :label="t('alerts.key')"
      spellcheck="false"
      autocapitalize="off"
    />
    <TimeField v-model="typed.from" class="further" :label="t('alerts.search.from')" />
    <TimeField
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
@media (min-width: 1480px) {
  .value {
    grid-column: span 2;
  }
}
@media (max-width: 599px) {
  .folded .further {
    display: none;
  }
}
</style>
