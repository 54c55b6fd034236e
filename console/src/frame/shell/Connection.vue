<!-- Says so when what the page shows is no longer live, or a page did not load. -->
<script setup lang="ts">
import { ref, watch } from 'vue';
import { useLive } from '@/api/live';
import { unloaded } from '../router';
import { t } from '../texts';
import { formatTime } from '../time';

const live = useLive();
// A hidden tab is always stale. It gets a moment to reconnect before the banner appears.
const reconnectMs = 2000;
const isSettled = ref(live.isVisible);
watch(
  () => live.isVisible,
  (isVisible, _before, onCleanup) => {
    isSettled.value = false;
    const timer = setTimeout(() => (isSettled.value = isVisible), reconnectMs);
    onCleanup(() => clearTimeout(timer));
  },
);
</script>

<template>
  <p v-if="unloaded" class="warning" role="alert">
    {{ t('frame.unloaded') }} <a :href="unloaded">{{ t('frame.reload') }}</a>
  </p>
  <p v-if="live.isStale && isSettled" class="warning stale" role="alert" data-test="stale">
    <strong>{{ `${t('frame.live.stale')} ` }}</strong>
    <template v-if="!live.trouble?.status">{{ t('frame.live.lost') }}</template>
    <template v-else
      >{{ t('frame.live.refused') }} <span lang="en">{{ live.trouble.message }}.</span></template
    >
    {{
      live.overview && live.heardAt
        ? t('frame.live.old', { time: formatTime(new Date(live.heardAt).toISOString()) })
        : ''
    }}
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
.stale {
  position: sticky;
  z-index: 5;
  top: 56px;
  background: color-mix(in srgb, rgb(var(--v-theme-warning)) 12%, rgb(var(--v-theme-surface)));
}
</style>
