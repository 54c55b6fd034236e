<script setup lang="ts">
import { computed } from 'vue';
import type { Shape } from '@/api/types';
import Moment from '@/frame/components/Moment.vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';

const props = defineProps<{ program: Shape<'ProgramOverview'> }>();
const numbers = computed(() => {
  const { events, results, open_matches, waiting_events, waiting_rows } = props.program.sums;
  return { events, results, matches: open_matches, waiting: waiting_events + waiting_rows };
});
</script>

<template>
  <dl class="tiles">
    <div v-for="(value, name) in numbers" :key="name" :data-test="name">
      <dt class="muted">{{ t(`pipelines.numbers.${name}`) }}</dt>
      <dd>{{ formatNumber(value) }}</dd>
    </div>
    <div v-if="program.event_time" class="time">
      <dt class="muted">{{ t('pipelines.numbers.time') }}</dt>
      <dd><Moment :time="program.event_time" /></dd>
    </div>
  </dl>
</template>

<style scoped>
.tiles {
  display: flex;
  flex-wrap: wrap;
  gap: 12px;
}
.tiles > div {
  flex: 1 1 130px;
  padding: 10px 16px;
  border: 1px solid var(--line);
  border-radius: 10px;
  background: rgb(var(--v-theme-surface));
}
dt {
  font-size: 0.8rem;
}
dd {
  font-size: 1.25rem;
  font-variant-numeric: tabular-nums;
  font-weight: 600;
}
</style>
