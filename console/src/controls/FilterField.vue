<!-- A member of the query that narrows a list. It counts once it is entered or left, not with each letter. -->
<script setup lang="ts">
import { ref, watch } from 'vue';
import { setQuery, useQuery } from '@/frame/address';

const props = defineProps<{ name: string; label: string; resets: string }>();
const inAddress = useQuery(props.name);
const typed = ref('');
watch(inAddress, (now) => (typed.value = now), { immediate: true });
const apply = () => setQuery({ [props.name]: typed.value.trim(), [props.resets]: '' });
</script>

<template>
  <v-text-field v-model="typed" :label="label" autocomplete="off" spellcheck="false" @change="apply" />
</template>
