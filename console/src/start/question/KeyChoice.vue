<!-- The columns of the key: a list for each, and one more to add a column. -->
<script setup lang="ts">
import { computed } from 'vue';
import Choice from '@/frame/components/Choice.vue';
import { t } from '@/frame/texts';
import type { Dataset } from '../data/dataset';
import { keyFields } from '../data/keys';
import { choicesOf } from '../format';

const props = defineProps<{ data: Dataset; /** The examined column. */ except: string }>();
const key = defineModel<string[]>({ required: true });

const lists = computed(() => {
  const names = keyFields(props.data).flatMap(({ name }) => (name === props.except ? [] : name));
  return [...key.value, ''].slice(0, names.length).map((value, index) => {
    const none = index || key.value.length > 1 ? t('start.question.noColumn') : t('start.question.noKey');
    const free = names.filter((name) => name === value || !key.value.includes(name));
    const label = index ? t('start.question.keyColumn', { number: index + 1 }) : t('start.question.key');
    return { value, label, items: [{ value: '', title: none }, ...choicesOf(free)] };
  });
});
const choose = (index: number, name: string) => (key.value = key.value.toSpliced(index, 1, ...(name ? [name] : [])));
</script>

<template>
  <Choice
    v-for="({ value, label, items }, index) in lists"
    :key="index"
    :model-value="value"
    :label="label"
    :items="items"
    @update:model-value="choose(index, $event)"
  />
</template>
