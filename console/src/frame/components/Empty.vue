<!-- That there is nothing, and what to do about it; the slot is for a button. -->
<script setup lang="ts">
import Words from './Words.vue';

defineProps<{ text: string; icon?: string }>();
</script>

<template>
  <div class="empty">
    <v-icon v-if="icon" :icon="icon" size="32" class="muted" />
    <p class="muted"><Words :text="text" /></p>
    <slot />
  </div>
</template>

<style scoped>
.empty {
  display: grid;
  justify-items: center;
  gap: 12px;
  padding: 24px 16px;
  text-align: center;
}
p {
  max-width: 60ch;
}
</style>
