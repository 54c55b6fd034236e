<script setup lang="ts">
import { computed } from 'vue';
import { useLive } from '@/api/live';
import type { Shape } from '@/api/types';
import { levelTones, stateOf } from '../health';
import { t } from '../texts';
import Badge from './Badge.vue';

const props = defineProps<{ pipeline: Shape<'ProgramOverview'> }>();
const live = useLive();
const state = computed(() => (live.isStale ? 'unknown' : stateOf(props.pipeline)));
const tone = computed(() =>
  state.value === 'unknown' || state.value === 'silent' ? 'secondary' : levelTones[props.pipeline.level],
);
</script>

<template>
  <Badge :tone="tone">{{ t(`frame.health.${state}`) }}</Badge>
</template>
