<script setup lang="ts">
import { mdiFileUploadOutline } from '@mdi/js';
import { ref } from 'vue';
import { startWith } from './drop';

defineOptions({ inheritAttrs: false });
const chooser = ref<HTMLInputElement>();

function take(input: HTMLInputElement): void {
  startWith(input.files?.[0]);
  input.value = ''; // the same file can be chosen again
}
</script>

<template>
  <v-btn v-bind="$attrs" :prepend-icon="mdiFileUploadOutline" @click="chooser?.click()" />
  <input ref="chooser" type="file" hidden @change="take(chooser!)" />
</template>
