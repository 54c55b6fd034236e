<script setup lang="ts">
import { watch } from 'vue';
import Words from '../components/Words.vue';
import { notice } from '../dialogs';

const shownMs = 6000;

watch(notice, (now, _before, onCleanup) => {
  if (!now) return;
  const timer = setTimeout(() => (notice.value = undefined), shownMs);
  onCleanup(() => clearTimeout(timer));
});
</script>

<template>
  <div class="notice" role="status" data-test="notice">
    <p v-if="notice"><Words :text="notice.text" /></p>
  </div>
</template>

<style scoped>
.notice {
  position: fixed;
  z-index: 3000;
  inset: auto 12px 20px;
  display: flex;
  justify-content: center;
  pointer-events: none;
}
p {
  padding: 10px 16px;
  border-radius: 8px;
  background: rgb(var(--v-theme-on-surface));
  color: rgb(var(--v-theme-surface));
  overflow-wrap: anywhere;
}
</style>
