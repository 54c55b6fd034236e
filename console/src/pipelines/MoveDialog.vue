<script setup lang="ts">
import { computed, ref } from 'vue';
import { useRouter } from 'vue-router';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import FormDialog from '@/controls/FormDialog.vue';
import { t } from '@/frame/texts';

const props = defineProps<{ program: Shape<'ProgramOverview'> }>();
const router = useRouter();
const to = ref('');
const key = ref('');
const from = ref('');
const asked = computed(() =>
  request('post', '/api/v1/pipelines/{id}/move', {
    path: { id: props.program.id },
    body: { to: to.value.trim(), api_key: key.value || undefined, from: from.value.trim() || undefined },
  }),
);
</script>

<template>
  <FormDialog
    :title="t('pipelines.move.title', { name: program.name })"
    :effect="t('pipelines.move.effect', { name: program.name })"
    :action="t('pipelines.move.action')"
    :request="asked"
    :unshown="['api_key']"
    @done="router.push('/pipelines')"
  >
    <v-text-field v-model="to" type="url" :label="t('pipelines.move.to')" placeholder="https://" required />
    <v-text-field v-model="key" type="password" autocomplete="off" :label="t('pipelines.move.key')" />
    <v-text-field v-model="from" type="url" :label="t('pipelines.move.from')" placeholder="https://" />
  </FormDialog>
</template>
