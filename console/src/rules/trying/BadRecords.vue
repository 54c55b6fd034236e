<script setup lang="ts">
import { t } from '@/frame/texts';

defineProps<{ count: number; records: { line: number; cause: string }[] }>();
const shownMax = 5;
</script>

<template>
  <v-alert v-if="count" type="warning" :icon="false">
    {{ t('rules.results.badRecords', { count }) }}
    <div v-for="{ line, cause } in records.slice(0, shownMax)" :key="line">
      {{ t('rules.line', { line }) }}: <span lang="en">{{ cause }}</span>
    </div>
  </v-alert>
</template>
