<!-- What is wrong, where, and what to do about it. -->
<script setup lang="ts">
import { computed } from 'vue';
import type { Shape } from '@/api/types';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import { byCause, type Cause } from './causes';

const props = defineProps<{ programs: Shape<'ProgramOverview'>[]; alone?: boolean }>();
const groups = computed(() => byCause(props.programs));
const tabs: Partial<Record<Cause, string>> = {
  sink: '/connectors',
  source: '/connectors',
  split: '/connectors',
  letters: '/letters',
};
const toneOf = (cause: Cause) => (cause === 'failed' || cause === 'memory' ? 'error' : 'warning');
</script>

<template>
  <section
    v-for="[cause, affected] in groups"
    :key="cause"
    class="cause"
    :style="{ '--tone': `var(--v-theme-${toneOf(cause)})` }"
    :data-test="`cause-${cause}`"
  >
    <h2>{{ t(`pipelines.causes.${cause}.what`) }}</h2>
    <ul v-if="!alone">
      <li v-for="program in affected" :key="program.id">
        <router-link :to="`/pipelines/${program.id}${tabs[cause] ?? ''}`" class="font-weight-bold mr-2">{{
          program.name
        }}</router-link>
        <span v-if="cause === 'letters'">{{ t('pipelines.letterCount', { count: program.sums.dead_letters }) }}</span>
        <Words v-else lang="en" :text="program.status" />
      </li>
    </ul>
    <p class="muted">
      <strong>{{ t('pipelines.do') }}</strong> <Words :text="t(`pipelines.causes.${cause}.do`)" />
    </p>
  </section>
</template>

<style scoped>
.cause {
  display: grid;
  gap: 4px;
  padding: 12px 16px;
  border: 1px solid var(--line);
  border-left: 4px solid rgb(var(--tone));
  border-radius: 10px;
  background: rgb(var(--v-theme-surface));
  overflow-wrap: anywhere;
}
h2 {
  color: rgb(var(--tone));
  font-size: 1rem;
  font-weight: 600;
}
ul {
  list-style: none;
}
</style>
