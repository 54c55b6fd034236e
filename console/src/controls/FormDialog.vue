<!-- A change that needs fields. It names its effect, and is the one question that is asked before it. -->
<script setup lang="ts" generic="T">
import { computed, ref, shallowRef } from 'vue';
import { asApiError, send, type ApiError, type ApiRequest } from '@/api/client';
import Command from '@/frame/components/Command.vue';
import Trouble from '@/frame/components/Trouble.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import Modal from './Modal.vue';

const props = defineProps<{
  title: string;
  effect: string;
  action: string;
  request: ApiRequest<T>;
  danger?: boolean;
  /** Something is missing that the fields cannot tell the browser. */
  incomplete?: boolean;
  /** Members of the body that the command leaves out: they are secret, or long. */
  unshown?: string[];
}>();
const emit = defineEmits<{ close: []; done: [answer: T] }>();
const isBusy = ref(false);
const error = shallowRef<ApiError>();

const command = computed(() => {
  const members = Object.entries(props.request.body ?? {});
  const shown = members.map(([name, value]) => [name, value && props.unshown?.includes(name) ? '...' : value]);
  return { ...props.request, body: Object.fromEntries(shown) };
});

async function submit(): Promise<void> {
  if (isBusy.value || props.incomplete) return;
  isBusy.value = true;
  try {
    emit('done', await send(props.request));
    emit('close');
  } catch (thrown) {
    error.value = asApiError(thrown);
  }
  isBusy.value = false;
}
</script>

<template>
  <Modal :title="title" @close="isBusy || emit('close')">
    <form class="stack" @submit.prevent="submit">
      <slot />
      <p><Words :text="effect" /></p>
      <details>
        <summary class="muted cursor-pointer">{{ t('frame.asCommand') }}</summary>
        <Command :request="command" class="mt-2" />
      </details>
      <Trouble v-if="error" :error="error" />
      <div class="row justify-end">
        <v-btn variant="text" :disabled="isBusy" @click="emit('close')">{{ t('frame.cancel') }}</v-btn>
        <v-btn type="submit" :color="danger ? 'error' : 'primary'" :disabled="incomplete" :loading="isBusy">
          {{ action }}
        </v-btn>
      </div>
    </form>
  </Modal>
</template>
