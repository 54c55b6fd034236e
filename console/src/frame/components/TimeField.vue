<!-- A time that is typed in the reader's zone. The model is RFC 3339, or empty. -->
<script setup lang="ts">
import { fromWallClock, wallClock, zoneName } from '../time';

defineProps<{ label: string }>();
const time = defineModel<string>({ required: true });
</script>

<template>
  <v-text-field
    type="datetime-local"
    step="1"
    max="9999-12-31T23:59:59"
    :label="`${label} (${zoneName(wallClock(time) ? time : Date.now())})`"
    :model-value="wallClock(time).slice(0, 19)"
    @update:model-value="time = fromWallClock($event ?? '')"
  />
</template>
