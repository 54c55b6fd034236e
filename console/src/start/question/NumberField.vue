<!-- A number with a decimal point or comma. An invalid entry is marked and leaves the value unchanged. -->
<script setup lang="ts">
import { computed, ref, watch } from 'vue';
import { preferences } from '@/frame/preferences';
import { t } from '@/frame/texts';

const props = defineProps<{ /** The range of a whole number. */ range?: [number, number] }>();
const value = defineModel<number>({ required: true });
const text = ref('');

const entered = computed(() => {
  // In English 30,000 is thirty thousand, and in German 30.000 is.
  const grouped =
    preferences.language === 'de'
      ? /^-?[1-9]\d{0,2}(\.)\d{3}(\.\d{3})*(,\d*)?$/
      : /^-?[1-9]\d{0,2}(,)\d{3}(,\d{3})*(\.\d*)?$/;
  const digits = text.value.trim();
  const number = Number(digits.replaceAll(grouped.exec(digits)?.[1] ?? ' ', '').replace(',', '.') || NaN);
  const { range } = props;
  const isValid = range
    ? Number.isInteger(number) && number >= range[0] && number <= range[1]
    : Number.isFinite(number);
  return isValid ? number : undefined;
});
const complaint = computed(() => {
  if (entered.value !== undefined) return '';
  return props.range
    ? t('start.question.needsWhole', { from: props.range[0], to: props.range[1] })
    : t('start.question.needsNumber');
});

const show = () => (text.value = String(value.value).replace('.', preferences.language === 'de' ? ',' : '.'));
watch(value, (now) => now !== entered.value && show(), { immediate: true });
watch(() => preferences.language, show);
</script>

<template>
  <v-text-field
    v-model="text"
    :error-messages="complaint"
    autocomplete="off"
    @update:model-value="value = entered ?? value"
    @blur="show"
  />
</template>
