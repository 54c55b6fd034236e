<!-- An English sentence of the analysis, with its times in the reader's zone and without input positions. -->
<script setup lang="ts">
import { computed } from 'vue';
import Words from '@/frame/components/Words.vue';
import { formatTime } from '@/frame/time';

const props = defineProps<{ text: string }>();

/** Code and quoted values come first, so that the times in them stay as they are. */
const parts = /`[^`]*`|"[^"]*"|'[^']*'|(\d{4}-\d\d-\d\dT[\d:.]+Z)(?: \(event \d+\))?/g;
const shown = computed(() =>
  props.text.replace(parts, (all, time?: string) => (time ? formatTime(time, { precise: time.includes('.') }) : all)),
);
</script>

<template>
  <Words lang="en" :text="shown" />
</template>
