<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import FormDialog from '@/controls/FormDialog.vue';
import { notify } from '@/frame/dialogs';
import { t } from '@/frame/texts';

const props = defineProps<{ program: Shape<'ProgramOverview'> }>();
const checkpoint = shallowRef<Shape<'Checkpoint'>>();
const isWrong = ref(false);
const asked = computed(() =>
  request('post', '/api/v1/pipelines/{id}/restore', {
    path: { id: props.program.id },
    body: { checkpoint: checkpoint.value ?? { state: '' } },
  }),
);

async function read(event: Event): Promise<void> {
  checkpoint.value = undefined;
  const file = (event.target as HTMLInputElement).files?.[0];
  const document = await file
    ?.text()
    .then(JSON.parse)
    .catch(() => undefined);
  if (typeof document?.checkpoint?.state === 'string') checkpoint.value = document.checkpoint;
  isWrong.value = file !== undefined && !checkpoint.value;
}
</script>

<template>
  <FormDialog
    :title="t('pipelines.restore.title', { name: program.name })"
    :effect="t('pipelines.restore.effect', { name: program.name, matches: program.sums.open_matches })"
    :action="t('pipelines.restore.action')"
    :request="asked"
    :unshown="['checkpoint']"
    :incomplete="!checkpoint"
    danger
    @done="notify(t('pipelines.restore.done'))"
  >
    <label>
      <span class="d-block muted mb-1">{{ t('pipelines.restore.file') }}</span>
      <input type="file" accept=".json,application/json" class="w-100" @change="read" />
    </label>
    <p v-if="isWrong" class="text-error" role="alert">{{ t('pipelines.restore.wrong') }}</p>
  </FormDialog>
</template>
