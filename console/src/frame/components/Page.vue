<!-- The one heading of a page, its buttons, and its panels below each other. -->
<script setup lang="ts">
import { mdiChevronLeft } from '@mdi/js';
import { watchEffect } from 'vue';
import type { RouteLocationRaw } from 'vue-router';
import Words from './Words.vue';

const props = defineProps<{ title: string; lead?: string; back?: { to: RouteLocationRaw; text: string } }>();
watchEffect(() => (document.title = `${props.title.replaceAll('`', '')} · Varpulis`));
</script>

<template>
  <div class="stack">
    <header class="row heading">
      <div class="words">
        <router-link v-if="back" :to="back.to" class="back">
          <v-icon :icon="mdiChevronLeft" size="18" />{{ back.text }}
        </router-link>
        <h1>
          <slot name="title"><Words :text="title" /></slot>
        </h1>
        <div v-if="lead || $slots.lead" class="muted mt-1">
          <slot name="lead"><Words :text="lead ?? ''" /></slot>
        </div>
      </div>
      <div v-if="$slots.actions" class="row"><slot name="actions" /></div>
    </header>
    <slot />
  </div>
</template>

<style scoped>
.heading {
  align-items: flex-end;
  gap: 12px;
}
.words {
  flex: 1 1 320px;
  min-width: 0;
}
h1 {
  font-size: clamp(1.25rem, 1rem + 1vw, 1.625rem);
  font-weight: 600;
  line-height: 1.3;
  overflow-wrap: anywhere;
}
.back {
  display: inline-flex;
  align-items: center;
  margin: 0 0 4px -5px;
  text-decoration: none;
}
</style>
