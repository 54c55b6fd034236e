<!-- Two texts as one, with what was removed and added. -->
<script setup lang="ts">
import { computed, ref, watch } from 'vue';
import { t } from '@/frame/texts';
import { aroundChanges, lineDifferences } from './line-differences';

const props = defineProps<{ earlier: string; later: string }>();
const lines = computed(() => lineDifferences(props.earlier, props.later));
/** A browser cannot lay out all lines of a large rule set. */
const pageLines = 2000;
const relevant = computed(() => {
  const near = lines.value.length > pageLines ? aroundChanges(lines.value) : [];
  return near.length ? near : lines.value;
});
const limit = ref(pageLines);
watch(lines, () => (limit.value = pageLines));
const shown = computed(() => relevant.value.slice(0, limit.value));
const followsGap = (index: number) => {
  const [before, line] = [shown.value[index - 1], shown.value[index]];
  return before?.change === 'same' && line.change === 'same' && line.number > before.number + 1;
};
const numberWidth = computed(() => `${Math.max(4, String(lines.value.length).length)}ch`);
const tags = { same: 'span', removed: 'del', added: 'ins' };
const signs = { same: ' ', removed: '−', added: '+' };
const countOf = (wanted: string) => lines.value.filter(({ change }) => change === wanted).length;
</script>

<template>
  <div>
    <p class="muted mb-2">{{ t('rules.versions.counts', { added: countOf('added'), removed: countOf('removed') }) }}</p>
    <p v-if="relevant.length < lines.length" class="muted mb-2">{{ t('rules.versions.folded') }}</p>
    <div class="lines mono" :style="{ '--number-width': numberWidth }" tabindex="0" data-test="differences">
      <div v-for="(line, index) in shown" :key="index" :class="[line.change, { gap: followsGap(index) }]">
        <span class="muted number">{{ line.number }}</span>
        <span>{{ signs[line.change] }}</span>
        <component :is="tags[line.change]">{{ line.text }}</component>
      </div>
    </div>
    <v-btn v-if="relevant.length > limit" class="mt-2" variant="tonal" @click="limit += pageLines">{{
      t('rules.versions.more')
    }}</v-btn>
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
  grid-template-columns: var(--number-width) 1ch minmax(0, 1fr);
  gap: 1ch;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
.gap {
  margin-top: 8px;
  padding-top: 8px;
  border-top: 1px dashed var(--line);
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
