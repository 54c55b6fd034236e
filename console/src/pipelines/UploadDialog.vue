<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import FormDialog from '@/controls/FormDialog.vue';
import { notify } from '@/frame/dialogs';
import { formatBytes } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { base64Of } from '@/rules/files/table-files';

const props = defineProps<{ program: Shape<'ProgramOverview'>; initialPath: string; bytesMax: number }>();
const path = ref(props.initialPath);
const base64 = shallowRef<string>();
const isTooLarge = ref(false);
const asked = computed(() =>
  request('post', '/api/v1/pipelines/{id}/files', {
    path: { id: props.program.id },
    body: { files: [{ path: path.value, base64: base64.value ?? '' }] },
  }),
);

async function read(event: Event): Promise<void> {
  base64.value = undefined;
  const file = (event.target as HTMLInputElement).files?.[0];
  isTooLarge.value = (file?.size ?? 0) > props.bytesMax;
  if (!file || isTooLarge.value) return;
  path.value ||= file.name;
  base64.value = await base64Of(file);
}
</script>

<template>
  <FormDialog
    :title="t('pipelines.files.upload')"
    :effect="t('pipelines.files.effect', { name: program.name })"
    :action="t('pipelines.files.action')"
    :request="asked"
    :unshown="['files']"
    :incomplete="base64 === undefined || !path"
    @done="notify(t('pipelines.files.done'))"
  >
    <label>
      <span class="d-block muted mb-1">{{ t('pipelines.files.file') }}</span>
      <input type="file" class="w-100" @change="read" />
    </label>
    <p v-if="isTooLarge" class="text-error" role="alert">
      {{ t('pipelines.files.tooLarge', { size: formatBytes(bytesMax) }) }}
    </p>
    <v-text-field v-model="path" :label="t('pipelines.files.path')" hide-details />
  </FormDialog>
</template>
