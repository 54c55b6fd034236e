<!-- A look at what leaves a stream. -->
<script setup lang="ts">
import { computed, onScopeDispose, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useLive } from '@/api/live';
import ResultTable from '@/controls/results/ResultTable.vue';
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
</script>

<template>
  <Panel :title="t('pipelines.sample.title', { stream })" :asked="sample">
    <template #actions>
      <v-btn variant="text" @click="emit('close')">{{ t('frame.close') }}</v-btn>
    </template>
    <p class="muted pb-2">
      {{
        rows.length
          ? t('pipelines.sample.some', { shown: rows.length, seen: sample.data?.seen })
          : t('pipelines.sample.none')
      }}
    </p>
    <ResultTable
      v-if="rows.length"
      :key="stream"
      :name="stream"
      :rows="rows"
      :partial="sample.data!.seen > rows.length"
    />
  </Panel>
</template>
