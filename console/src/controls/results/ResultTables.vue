<!-- One table for each type of result. -->
<script setup lang="ts">
import { computed, ref } from 'vue';
import { t } from '@/frame/texts';
import { groupsOf, type Result } from './columns';
import ResultTable from './ResultTable.vue';

const props = defineProps<{ results: readonly (Result & { event_type: string })[]; partial?: boolean }>();
const step = 10;
const shown = ref(step);
// By name, so that tables keep their places when new results arrive.
const tables = computed(() =>
  [...groupsOf(props.results, (each) => each.event_type)].sort(([a], [b]) => a.localeCompare(b)),
);
</script>

<template>
  <div v-if="tables.length" class="stack">
    <ResultTable v-for="[name, rows] in tables.slice(0, shown)" :key="name" v-bind="{ name, rows, partial }" />
    <v-btn v-if="tables.length > shown" variant="text" size="small" color="primary" @click="shown += step">
      {{ t('controls.results.more', { count: tables.length - shown }) }}
    </v-btn>
  </div>
</template>
