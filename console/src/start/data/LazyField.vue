<!-- A text field that reports its value on Enter or when it loses the focus, because each change uploads the file. -->
<script setup lang="ts">
import { ref, watchEffect } from 'vue';

const value = defineModel<string>({ required: true });
const text = ref('');
watchEffect(() => (text.value = value.value));
</script>

<template>
  <v-text-field v-model="text" persistent-placeholder @change="value = text.trim()" />
</template>
