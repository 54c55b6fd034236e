<script setup lang="ts">
import Badge from '@/frame/components/Badge.vue';
import { t } from '@/frame/texts';
import type { StoredAlert } from './alert';

defineProps<{ state: StoredAlert['state']; silenced?: boolean }>();
const tones = { open: 'primary', acknowledged: 'secondary', resolved: 'success' } as const;
</script>

<template>
  <Badge :tone="tones[state]">{{ t(`alerts.states.${state}`) }}</Badge>
  <Badge v-if="silenced" tone="secondary">{{ t('alerts.states.silenced') }}</Badge>
</template>
