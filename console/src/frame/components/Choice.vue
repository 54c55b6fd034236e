<!-- One of some values, by the browser's own list: it is small, and works with every keyboard, reader and telephone. -->
<script setup lang="ts">
defineProps<{ label: string; items: { value: string; title: string }[] }>();
const value = defineModel<string>({ required: true });
</script>

<template>
  <label class="choice">
    <span class="muted">{{ label }}</span>
    <select v-model="value">
      <option v-for="item in items" :key="item.value" :value="item.value">{{ item.title }}</option>
    </select>
  </label>
</template>

<style scoped>
.choice {
  position: relative;
  display: block;
  min-width: 0;
}
span {
  position: absolute;
  top: -9px;
  left: 10px;
  padding: 0 4px;
  background: rgb(var(--v-theme-surface));
  font-size: 0.75rem;
}
select {
  width: 100%;
  height: 40px;
  padding: 0 10px;
  border: 1px solid rgba(var(--v-theme-on-surface), 0.38);
  border-radius: 4px;
  appearance: auto;
  background: rgb(var(--v-theme-surface));
  color: inherit;
  font-size: 1rem;
}
</style>
