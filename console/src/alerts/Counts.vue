<script setup lang="ts">
import { computed } from 'vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import type { StoredAlert } from './alert';

const props = defineProps<{ counts: Record<StoredAlert['state'], number> }>();
const text = computed(() =>
  (['open', 'acknowledged', 'resolved'] as const)
    .filter((state) => props.counts[state] > 0)
    .map((state) => `${formatNumber(props.counts[state])} ${t(`alerts.states.${state}`)}`)
    .join(', '),
);
</script>

<template>
  <span :class="{ 'font-weight-bold text-high-emphasis': counts.open > 0 }">{{ text }}</span>
</template>
