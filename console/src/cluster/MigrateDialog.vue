<script setup lang="ts">
import { computed, ref } from 'vue';
import { request } from '@/api/client';
import FormDialog from '@/controls/FormDialog.vue';
import Choice from '@/frame/components/Choice.vue';
import { t } from '@/frame/texts';

const props = defineProps<{ pipeline: { id: string; name: string }; workers: string[] }>();
const worker = ref(props.workers[0]);
const asked = computed(() =>
  request('post', '/api/v1/cluster/pipelines/{group_id}/{pipeline}/migrate', {
    path: { group_id: '-', pipeline: props.pipeline.id },
    body: { target_worker_id: worker.value },
  }),
);
</script>

<template>
  <FormDialog
    :title="t('cluster.migrate.title', { name: pipeline.name })"
    :effect="t('cluster.migrate.effect', { name: pipeline.name, worker })"
    :action="t('cluster.migrate.action')"
    :request="asked"
  >
    <Choice
      v-model="worker"
      :label="t('cluster.migrate.to')"
      :items="workers.map((value) => ({ value, title: value }))"
    />
  </FormDialog>
</template>
