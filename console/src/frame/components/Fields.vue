<!-- The fields of an event, as text. -->
<script setup lang="ts">
import { membersOf } from '@/api/json';
import { typeOf, type ValueTypes } from '../values';
import Value from './Value.vue';

defineProps<{ fields: unknown; types?: ValueTypes | null }>();
</script>

<template>
  <dl v-if="membersOf(fields).length" class="fields">
    <div v-for="[name, value] in membersOf(fields)" :key="name">
      <dt class="muted">{{ name }}</dt>
      <dd class="mono"><Value :value="value" :type="typeOf(types, name)" /></dd>
    </div>
  </dl>
</template>

<style scoped>
.fields {
  display: flex;
  flex-wrap: wrap;
  gap: 4px;
  font-size: 0.875rem;
}
.fields > div {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  column-gap: 6px;
  padding: 1px 8px;
  border-radius: 4px;
  background: rgb(var(--v-theme-surface-light));
  overflow-wrap: anywhere;
}
dd {
  white-space: pre-wrap;
}
</style>
