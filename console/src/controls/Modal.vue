<!-- Open for as long as it is there. The browser's own dialog keeps the focus in it and gives it back. -->
<script setup lang="ts">
import { onBeforeUnmount, onMounted, ref, useId } from 'vue';
import Words from '@/frame/components/Words.vue';

defineProps<{ title: string }>();
const emit = defineEmits<{ close: [] }>();
const dialog = ref<HTMLDialogElement>();
const titleId = useId();
onMounted(() => dialog.value?.showModal());
onBeforeUnmount(() => dialog.value?.close());
</script>

<template>
  <dialog ref="dialog" :aria-labelledby="titleId" @cancel.prevent="emit('close')" @close="emit('close')">
    <div class="stack">
      <h2 :id="titleId"><Words :text="title" /></h2>
      <slot />
    </div>
  </dialog>
</template>

<style scoped>
dialog {
  width: min(560px, 100vw - 24px);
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
</style>
