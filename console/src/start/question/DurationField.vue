<script setup lang="ts">
import { computed, ref, watch } from 'vue';
import Choice from '@/frame/components/Choice.vue';
import { t } from '@/frame/texts';
import NumberField from './NumberField.vue';
import { durationUnits, unitOf } from './vpl';

const ms = defineModel<number>({ required: true });
const unit = ref(unitOf(ms.value));
const amount = ref(ms.value / durationUnits[unit.value]);
const entered = computed(() => amount.value * durationUnits[unit.value]);
watch(entered, (now) => (ms.value = now));
watch(ms, (now) => {
  if (now === entered.value) return;
  unit.value = unitOf(now);
  amount.value = now / durationUnits[unit.value];
});
const units = computed(() =>
  Object.keys(durationUnits).map((value) => ({ value, title: t(`start.question.units.${value}`) })),
);
</script>

<template>
  <div class="duration">
    <NumberField v-model="amount" :label="t('start.question.duration')" :range="[1, 10_000]" />
    <Choice v-model="unit" :label="t('start.question.unit')" :items="units" />
  </div>
</template>

<style scoped>
.duration {
  display: grid;
  grid-template-columns: 2fr 3fr;
  align-items: start;
  gap: 8px;
}
</style>
