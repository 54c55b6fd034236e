<!-- The question before a change. The browser's own dialog keeps the focus in it and gives it back. -->
<script setup lang="ts">
import { ref, shallowRef, watch } from 'vue';
import type { ApiError } from '@/api/client';
import Command from '../components/Command.vue';
import Trouble from '../components/Trouble.vue';
import Words from '../components/Words.vue';
import { question } from '../dialogs';
import { t } from '../texts';

const dialog = ref<HTMLDialogElement>();
const isBusy = ref(false);
const error = shallowRef<ApiError>();

watch(
  question,
  (now) => {
    error.value = undefined;
    if (!now) dialog.value?.close();
    else if (!dialog.value?.open) dialog.value?.showModal();
  },
  { flush: 'post' },
);

async function accept(): Promise<void> {
  if (isBusy.value) return;
  isBusy.value = true;
  error.value = await question.value?.accept();
  isBusy.value = false;
}

/** What is under way cannot be called off. */
function cancel(): void {
  if (!isBusy.value) question.value?.cancel();
}
</script>

<template>
  <dialog
    ref="dialog"
    aria-labelledby="question-title"
    aria-describedby="question-text"
    @cancel.prevent="cancel"
    @keydown.esc.stop
  >
    <div v-if="question" class="stack">
      <h2 id="question-title"><Words :text="question.title" /></h2>
      <p id="question-text"><Words :text="question.text" /></p>
      <details v-if="question.request">
        <summary class="muted">{{ t('frame.asCommand') }}</summary>
        <Command :request="question.request" class="mt-2" />
      </details>
      <Trouble v-if="error" :error="error" />
      <div class="row justify-end">
        <v-btn variant="text" autofocus :disabled="isBusy" @click="cancel">{{ t('frame.cancel') }}</v-btn>
        <v-btn :color="question.danger ? 'error' : 'primary'" :loading="isBusy" @click="accept">{{
          question.action
        }}</v-btn>
      </div>
    </div>
  </dialog>
</template>

<style scoped>
dialog {
  width: min(520px, 100vw - 24px);
  max-width: none;
  margin: auto;
  padding: 20px;
  border: 1px solid var(--line);
  border-radius: 12px;
  background: rgb(var(--v-theme-surface));
  color: inherit;
  overflow-wrap: anywhere;
}
dialog::backdrop {
  background: rgba(0, 0, 0, 0.45);
}
h2 {
  font-size: 1.15rem;
  font-weight: 600;
}
p {
  white-space: pre-line;
}
summary {
  cursor: pointer;
}
</style>
