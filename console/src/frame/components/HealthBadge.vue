<script setup lang="ts">
import type { Health } from '@/api/types';
import { t } from '../texts';
import Badge, { type Tone } from './Badge.vue';

defineProps<{ health: Health }>();
const tones: Record<Health, Tone> = {
  failed: 'error',
  late: 'warning',
  starting: 'info',
  silent: 'secondary',
  fine: 'success',
  paused: 'secondary',
  stopped: 'secondary',
};
</script>

<template>
  <Badge :tone="tones[health]">{{ t(`frame.health.${health}`) }}</Badge>
</template>
