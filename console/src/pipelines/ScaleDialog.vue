<script setup lang="ts">
import { computed, ref } from 'vue';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import FormDialog from '@/controls/FormDialog.vue';
import { t } from '@/frame/texts';

const props = defineProps<{ scaling: Shape<'Scaling'> }>();
const count = ref(props.scaling.partitions);
const min = ref(props.scaling.min_partitions);
const max = ref(props.scaling.max_partitions);
const asked = computed(() =>
  request('post', '/api/v1/pipelines/{id}/scale', {
    path: { id: props.scaling.pipeline_id },
    body: { partitions: count.value, min_partitions: min.value || undefined, max_partitions: max.value || undefined },
  }),
);
</script>

<template>
  <FormDialog
    :title="t('pipelines.scale.title', { name: scaling.name })"
    :effect="t('pipelines.scale.effect')"
    :action="t('pipelines.scale.action')"
    :request="asked"
  >
    <v-text-field v-model.number="count" type="number" min="1" :label="t('pipelines.scale.count')" required />
    <v-text-field v-model.number="min" type="number" min="1" :label="t('pipelines.scale.min')" />
    <v-text-field v-model.number="max" type="number" min="2" :label="t('pipelines.scale.max')" />
  </FormDialog>
</template>
