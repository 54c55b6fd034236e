<!-- What is used of a limit; the limit 0 is none. -->
<script setup lang="ts">
import { computed } from 'vue';
import { t } from '@/frame/texts';

const props = defineProps<{ used: number; limit: number }>();
const share = computed(() => Math.min(props.used / props.limit, 1));
const tone = computed(() => (share.value >= 1 ? 'error' : share.value >= 0.8 ? 'warning' : 'primary'));
</script>

<template>
  <div class="meter">
    {{ t(limit === 0 ? 'controls.unlimited' : 'controls.usedOf', { used, limit }) }}
    <div v-if="limit > 0" class="track" aria-hidden="true">
      <div :style="{ width: `${100 * share}%`, background: `rgb(var(--v-theme-${tone}))` }" />
    </div>
  </div>
</template>

<style scoped>
.meter {
  min-width: 120px;
  font-variant-numeric: tabular-nums;
}
.track {
  height: 5px;
  margin-top: 3px;
  overflow: hidden;
  border-radius: 3px;
  background: var(--line);
}
.track > div {
  height: 100%;
}
</style>
