<!-- A time in the zone that the reader has chosen, with the name of that. -->
<script setup lang="ts">
import { formatTime } from '../time';

defineProps<{ time: string | null | undefined; precise?: boolean; dated?: boolean }>();
</script>

<template>
  <time v-if="time" :datetime="time" :title="time">{{ formatTime(time, { precise, dated }) }}</time>
  <span v-else>–</span>
</template>

<style scoped>
time {
  font-variant-numeric: tabular-nums;
  white-space: nowrap;
}
</style>
