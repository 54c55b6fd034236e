<!-- Results and alerts of a trial, some at a time. -->
<script setup lang="ts">
import { computed, ref } from 'vue';
import { fieldColumns } from '@/controls/csv';
import ExportButton from '@/controls/ExportButton.vue';
import Badge from '@/frame/components/Badge.vue';
import Fields from '@/frame/components/Fields.vue';
import Moment from '@/frame/components/Moment.vue';
import { t } from '@/frame/texts';
import type { Output } from './outputs';

const props = defineProps<{ outputs: Output[]; partial?: boolean }>();
const columns = computed(() => [
  { name: 'timestamp', title: t('controls.export.columns.time') },
  { name: 'name', title: t('rules.stream') },
  { name: 'message', title: t('controls.export.columns.message') },
  { name: 'severity', title: t('controls.export.columns.severity') },
  ...fieldColumns(props.outputs),
]);
const shown = ref(20);
</script>

<template>
  <div v-if="outputs.length">
    <ul>
      <li v-for="(output, index) in outputs.slice(0, shown)" :key="index" class="row">
        <Moment :time="output.timestamp" class="muted" />
        <strong>{{ output.name }}</strong>
        <template v-if="output.message !== undefined">
          <Badge tone="warning">{{ t('rules.results.alert') }}</Badge>
          <span>{{ output.message }}</span>
          <code v-if="output.severity">{{ output.severity }}</code>
        </template>
        <Fields v-else :fields="output.fields" />
      </li>
    </ul>
    <v-btn v-if="outputs.length > shown" variant="text" size="small" color="primary" @click="shown += 200">
      {{ t('rules.results.more', { count: outputs.length - shown }) }}
    </v-btn>
    <ExportButton name="results" :columns="columns" :rows="outputs" :partial="partial" />
  </div>
</template>

<style scoped>
li {
  align-items: baseline;
  gap: 2px 10px;
  padding: 6px 0;
  border-top: 1px solid var(--line);
  font-size: 0.875rem;
  overflow-wrap: anywhere;
}
</style>
