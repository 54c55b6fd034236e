<!-- A new key. The server keeps only its hash, and the page nothing. -->
<script setup lang="ts">
import CopyButton from '@/frame/components/CopyButton.vue';
import { t } from '@/frame/texts';
import Modal from './Modal.vue';

defineProps<{ secret: string }>();
const emit = defineEmits<{ close: [] }>();
</script>

<template>
  <Modal :title="t('controls.key.title')" @close="emit('close')">
    <p>{{ t('controls.key.once') }}</p>
    <pre class="block" data-test="secret">{{ secret }}</pre>
    <div class="row justify-end">
      <CopyButton :text="secret" />
      <v-btn color="primary" @click="emit('close')">{{ t('controls.key.kept') }}</v-btn>
    </div>
  </Modal>
</template>

<style scoped>
pre {
  white-space: pre-wrap;
  user-select: all;
}
</style>
