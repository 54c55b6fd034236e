<script setup lang="ts">
import { computed, ref } from 'vue';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import FormDialog from '@/controls/FormDialog.vue';
import { t } from '@/frame/texts';

const props = defineProps<{ scaling: Shape<'Scaling'> }>();
const byWorkers = props.scaling.mode === 'independent';
const count = ref(byWorkers ? props.scaling.workers || undefined : props.scaling.partitions);
const min = ref(byWorkers ? props.scaling.min_workers : props.scaling.min_partitions);
const max = ref(byWorkers ? props.scaling.max_workers : props.scaling.max_partitions);
const body = computed(() => {
  const low = min.value || undefined;
  const high = max.value || undefined;
  return byWorkers
    ? { workers: count.value || high || 0, min_workers: low, max_workers: high }
    : { partitions: count.value, min_partitions: low, max_partitions: high };
});
const asked = computed(() =>
  request('post', '/api/v1/pipelines/{id}/scale', {
    path: { id: props.scaling.pipeline_id },
    body: body.value,
  }),
);
</script>

<template>
  <FormDialog
    :title="t('pipelines.scale.title', { name: scaling.name })"
    :effect="byWorkers ? t('pipelines.scale.workersEffect') : t('pipelines.scale.effect')"
    :action="t('pipelines.scale.action')"
    :request="asked"
  >
    <v-text-field
      v-model.number="count"
      type="number"
      min="1"
      :label="byWorkers ? t('pipelines.scale.workers') : t('pipelines.scale.count')"
      :required="!byWorkers"
    />
    <v-text-field v-model.number="min" type="number" min="1" :label="t('pipelines.scale.min')" />
    <v-text-field v-model.number="max" type="number" min="2" :label="t('pipelines.scale.max')" />
  </FormDialog>
</template>
