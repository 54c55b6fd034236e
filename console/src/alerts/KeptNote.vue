<!-- How much the server keeps, and what it has not. -->
<script setup lang="ts">
import { formatBytes } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import type { Kept } from './alert';

defineProps<{ kept: Kept }>();
</script>

<template>
  <p class="muted" data-test="kept">
    {{
      t('alerts.kept.limits', { count: kept.days, most: formatBytes(kept.bytes_max), used: formatBytes(kept.bytes) })
    }}
    <template v-if="kept.oldest">{{
      t('alerts.kept.oldest', { time: formatTime(kept.oldest, { dated: true }) }) + ' '
    }}</template>
    <template v-if="kept.removed">{{ t('alerts.kept.removed', { count: kept.removed }) + ' ' }}</template>
    <b v-if="kept.missed" class="text-error">{{ t('alerts.kept.missed', { count: kept.missed }) + ' ' }}</b>
    <b v-if="!kept.on_disk">{{ t('alerts.kept.inMemory') }}</b>
  </p>
</template>

<style scoped>
p {
  font-size: 0.8125rem;
}
</style>
