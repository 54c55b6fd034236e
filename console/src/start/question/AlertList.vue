<!-- The alerts of a trial. Selecting one zooms the chart to its time. -->
<script setup lang="ts">
import { mdiMagnifyPlusOutline } from '@mdi/js';
import { computed, ref } from 'vue';
import type { Mark } from '@/controls/chart/chart';
import type { CsvColumn } from '@/controls/csv';
import ExportButton from '@/controls/ExportButton.vue';
import { t } from '@/frame/texts';
import { formatTime, isoTime } from '@/frame/time';

const props = defineProps<{ marks: Mark[]; hasTimes: boolean; partial: boolean }>();
const focus = defineModel<number>();
const shown = ref(5);
const columns = computed((): CsvColumn<Mark>[] => [
  props.hasTimes
    ? { name: 'time', title: t('start.trial.time'), value: ({ time }) => isoTime(time) }
    : { name: 'time', title: t('start.trial.row') },
  { name: 'message', title: t('start.trial.alert'), value: ({ label }) => label },
]);
</script>

<template>
  <div>
    <ul>
      <li v-for="({ time, label }, index) in marks.slice(0, shown)" :key="index">
        <button
          type="button"
          :title="t('start.trial.zoom')"
          :aria-pressed="time === focus"
          @click="focus = time === focus ? undefined : time"
        >
          <span class="muted time">{{ hasTimes ? formatTime(time) : t('start.trial.rowNumber', { row: time }) }}</span>
          <span class="message">{{ label }}</span>
          <v-icon :icon="mdiMagnifyPlusOutline" size="18" class="muted" />
        </button>
      </li>
    </ul>
    <div class="row mt-1">
      <v-btn v-if="marks.length > shown" variant="text" size="small" color="primary" @click="shown += 100">
        {{ t('rules.results.more', { count: marks.length - shown }) }}
      </v-btn>
      <ExportButton class="ml-auto" name="alerts" :columns="columns" :rows="marks" :partial="partial" />
    </div>
  </div>
</template>

<style scoped>
ul {
  max-height: 340px;
  overflow-y: auto;
  border-top: 1px solid var(--line);
  list-style: none;
}
li button {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 0 16px;
  width: 100%;
  padding: 7px 8px;
  border-bottom: 1px solid var(--line);
  outline-offset: -2px !important;
  text-align: left;
}
li button:is(:hover, [aria-pressed='true']) {
  background: rgba(var(--v-theme-primary), 0.08);
}
.time {
  font-variant-numeric: tabular-nums;
}
.message {
  flex: 1 1 220px;
}
</style>
