<!-- A look at what leaves a stream. -->
<script setup lang="ts">
import { computed, onScopeDispose, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive } from '@/api/live';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import { fieldColumns } from '@/controls/csv';
import Fields from '@/frame/components/Fields.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';

const props = defineProps<{ id: string; stream: string }>();
const emit = defineEmits<{ close: [] }>();
const live = useLive();
const sample = useAnswer(() =>
  request('get', '/api/v1/pipelines/{id}/sample', { path: { id: props.id }, query: { stream: props.stream } }),
);
watch(() => live.tick, sample.reload);
// The server stops looking a minute after it was last asked, and a quiet pipeline makes no ticks.
const renewal = setInterval(() => document.hidden || sample.reload(), 45_000);
onScopeDispose(() => clearInterval(renewal));
const rows = computed(() => [...(sample.data?.rows ?? [])].reverse());
type Row = (typeof rows.value)[number];
const columns = computed((): Column<Row>[] => [
  { name: 'time', title: t('pipelines.sample.time'), value: (row) => row.timestamp },
  { name: 'fields', title: t('pipelines.sample.fields') },
]);
</script>

<template>
  <Panel :title="t('pipelines.sample.title', { stream })" :asked="sample" flush>
    <template #actions>
      <v-btn variant="text" @click="emit('close')">{{ t('frame.close') }}</v-btn>
    </template>
    <p class="muted px-4 pb-3">
      {{
        rows.length
          ? t('pipelines.sample.some', { shown: rows.length, seen: sample.data?.seen })
          : t('pipelines.sample.none')
      }}
    </p>
    <div v-if="rows.length" class="rows" tabindex="0">
      <DataTable
        name="sample"
        :columns="columns"
        :details="fieldColumns(rows)"
        :partial="sample.data!.seen > rows.length"
        :rows="rows"
      >
        <template #time="{ row }"><Moment :time="row.timestamp" precise /></template>
        <template #fields="{ row }"><Fields :fields="row.fields" /></template>
      </DataTable>
    </div>
  </Panel>
</template>

<style scoped>
.rows {
  max-height: 320px;
  overflow-y: auto;
}
.rows :deep(th:last-child) {
  width: 100%;
}
.rows :deep(td > div) {
  max-width: none;
}
</style>
