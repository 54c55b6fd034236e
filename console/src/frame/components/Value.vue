<!-- The value of a field. Its tooltip has the exact value, where the text differs from that. -->
<script setup lang="ts">
import { computed } from 'vue';
import { exactValue, formatValue, type ValueType } from '../values';

const props = defineProps<{ value: unknown; type?: ValueType }>();
const text = computed(() => formatValue(props.value, props.type));
const exact = computed(() => exactValue(props.value, props.type));
</script>

<template>
  <span :title="exact === text ? undefined : exact">{{ text }}</span>
</template>
