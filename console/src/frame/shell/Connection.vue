<!-- Says so when what the page shows is no longer live, or a page did not load. -->
<script setup lang="ts">
import { useLive } from '@/api/live';
import { unloaded } from '../router';
import { t } from '../texts';
import { formatTime } from '../time';

const live = useLive();
</script>

<template>
  <p v-if="unloaded" class="warning" role="alert">
    {{ t('frame.unloaded') }} <a :href="unloaded">{{ t('frame.reload') }}</a>
  </p>
  <p v-else-if="live.trouble" class="warning" role="alert">
    <template v-if="live.trouble.status === 0">{{ t('frame.live.lost') }}</template>
    <template v-else
      >{{ t('frame.live.refused') }} <span lang="en">{{ live.trouble.message }}.</span></template
    >
    {{ live.overview ? t('frame.live.old', { time: formatTime(live.overview.time) }) : '' }}
    {{ t('frame.live.retrying') }}
  </p>
</template>

<style scoped>
.warning {
  margin-bottom: 16px;
  padding: 10px 14px;
  border-left: 3px solid rgb(var(--v-theme-warning));
  border-radius: 4px;
  background: rgba(var(--v-theme-warning), 0.12);
}
</style>
