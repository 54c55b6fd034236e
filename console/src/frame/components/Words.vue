<!-- A sentence in which names stand in `these`. -->
<script setup lang="ts">
defineProps<{ text: string }>();
</script>

<template>
  <span>
    <template v-for="(part, index) in text.split('`')" :key="index">
      <code v-if="index % 2">{{ part }}</code>
      <template v-else>{{ part }}</template>
    </template>
  </span>
</template>
