<script setup lang="ts">
import { mdiContentCopy } from '@mdi/js';
import { notify } from '../dialogs';
import { t } from '../texts';

const props = defineProps<{ text: string; label?: string }>();

/** Pages that came by plain HTTP from another machine have no `navigator.clipboard`. */
function copyTheOldWay(): boolean {
  const fill = (event: ClipboardEvent) => {
    event.clipboardData?.setData('text/plain', props.text);
    event.preventDefault();
  };
  document.addEventListener('copy', fill);
  const isCopied = document.execCommand('copy');
  document.removeEventListener('copy', fill);
  return isCopied;
}

async function copy(): Promise<void> {
  const isCopied = await (navigator.clipboard?.writeText(props.text).then(() => true, copyTheOldWay) ??
    copyTheOldWay());
  notify(t(isCopied ? 'frame.copied' : 'frame.notCopied'));
}
</script>

<template>
  <v-btn variant="tonal" :prepend-icon="mdiContentCopy" @click="copy">{{ label ?? t('frame.copy') }}</v-btn>
</template>
