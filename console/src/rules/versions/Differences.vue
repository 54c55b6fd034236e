<!-- Two texts as one, with what was removed and added. -->
<script setup lang="ts">
import { computed } from 'vue';
import { t } from '@/frame/texts';
import { lineDifferences } from './line-differences';

const props = defineProps<{ earlier: string; later: string }>();
const lines = computed(() => lineDifferences(props.earlier, props.later));
const tags = { same: 'span', removed: 'del', added: 'ins' };
const signs = { same: ' ', removed: '−', added: '+' };
const countOf = (wanted: string) => lines.value.filter(({ change }) => change === wanted).length;
</script>

<template>
  <div>
    <p class="muted mb-2">{{ t('rules.versions.counts', { added: countOf('added'), removed: countOf('removed') }) }}</p>
    <div class="lines mono" tabindex="0" data-test="differences">
      <div v-for="(line, index) in lines" :key="index" :class="line.change">
        <span class="muted number">{{ line.number }}</span>
        <span>{{ signs[line.change] }}</span>
        <component :is="tags[line.change]">{{ line.text }}</component>
      </div>
    </div>
  </div>
</template>

<style scoped>
.lines {
  max-height: 70vh;
  padding: 6px 0;
  overflow-y: auto;
  border: 1px solid var(--line);
  border-radius: 6px;
}
.lines > div {
  display: grid;
  grid-template-columns: 4ch 1ch minmax(0, 1fr);
  gap: 1ch;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
.added {
  background: rgba(var(--v-theme-success), 0.13);
}
.removed {
  background: rgba(var(--v-theme-error), 0.11);
}
del,
ins {
  text-decoration: none;
}
</style>
