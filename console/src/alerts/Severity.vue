<script setup lang="ts">
import Badge, { type Tone } from '@/frame/components/Badge.vue';
import { t } from '@/frame/texts';
import type { StoredAlert } from './alert';

defineProps<{ severity: StoredAlert['severity'] }>();
const tones: Record<StoredAlert['severity'], Tone> = {
  critical: 'error',
  high: 'error',
  medium: 'warning',
  low: 'info',
  info: 'secondary',
};
</script>

<template>
  <Badge :tone="tones[severity]">{{ t(`alerts.severities.${severity}`) }}</Badge>
</template>
