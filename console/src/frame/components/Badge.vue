<!-- A state in a word; its colour only repeats that. -->
<script setup lang="ts">
export type Tone = 'success' | 'warning' | 'error' | 'info' | 'secondary' | 'primary';
defineProps<{ tone: Tone }>();
</script>

<template>
  <span class="badge" :style="{ '--tone': `var(--v-theme-${tone})` }"><slot /></span>
</template>

<style scoped>
.badge {
  display: inline-block;
  padding: 1px 8px;
  border-radius: 10px;
  background: rgba(var(--tone), 0.12);
  color: rgb(var(--tone));
  font-size: 0.78rem;
  font-weight: 600;
  white-space: nowrap;
}
</style>
