<!-- A time that is typed in the reader's zone. The model is RFC 3339, or empty. -->
<script setup lang="ts">
import { ref, watch } from 'vue';
import { fromWallClock, wallClock, zone, zoneName } from '../time';

defineProps<{ label: string }>();
const time = defineModel<string>({ required: true });
const typed = ref('');

// What is being typed is not written back: on its way to 2026 a year is 2, 20 and 202, whose clocks went otherwise.
watch(
  [time, zone],
  () => {
    if (fromWallClock(typed.value) !== time.value) typed.value = wallClock(time.value).slice(0, 19);
  },
  { immediate: true },
);

function type(text: string | null): void {
  typed.value = text ?? '';
  time.value = fromWallClock(typed.value);
}
</script>

<template>
  <v-text-field
    type="datetime-local"
    step="1"
    max="9999-12-31T23:59:59"
    :label="`${label} (${zoneName(wallClock(time) ? time : Date.now())})`"
    :model-value="typed"
    @update:model-value="type"
  />
</template>
