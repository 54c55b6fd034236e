<!-- The entry to the guided start. Its texts are titles, so the first view does not load the feature's translations. -->
<script setup lang="ts">
import { mdiFileChartOutline } from '@mdi/js';
import { t } from '@/frame/texts';
import { isDragging, startWith, useFileDrop } from './drop';
import { exampleFile } from './example';
import FileButton from './FileButton.vue';

useFileDrop();
</script>

<template>
  <div class="zone" :class="{ dragging: isDragging }">
    <v-icon :icon="mdiFileChartOutline" size="48" color="primary" />
    <p class="invitation">{{ t('start.titles.drop') }}</p>
    <p class="muted">{{ t('start.titles.formats') }}</p>
    <div class="row justify-center mt-3">
      <FileButton color="primary" :text="t('start.titles.choose')" />
      <v-btn variant="text" color="primary" @click="startWith(exampleFile())">{{ t('start.titles.example') }}</v-btn>
    </div>
  </div>
</template>

<style scoped>
.zone {
  display: grid;
  justify-items: center;
  gap: 6px;
  padding: clamp(24px, 5vw, 56px) 16px;
  border: 2px dashed rgba(var(--v-theme-primary), 0.4);
  border-radius: 10px;
  background: rgba(var(--v-theme-primary), 0.04);
  text-align: center;
}
.dragging {
  border: 2px solid rgb(var(--v-theme-primary));
  background: rgba(var(--v-theme-primary), 0.12);
}
.invitation {
  font-size: 1.2rem;
  font-weight: 600;
}
p {
  max-width: 62ch;
}
</style>
