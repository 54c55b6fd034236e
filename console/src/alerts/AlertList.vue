<!-- Any number of alerts, of which only those in sight are elements. -->
<script setup lang="ts">
import { computed, onMounted, ref, watch } from 'vue';
import { useSize } from '@/frame/size';
import { t } from '@/frame/texts';
import type { Row } from './alert';
import AlertRow, { rowHeight } from './AlertRow.vue';

const props = defineProps<{ rows: Row[]; isWhole: boolean }>();
/** How far it is scrolled, in pixels. */
const top = defineModel<number>('top', { required: true });
const emit = defineEmits<{ need: [count: number] }>();

/** Beyond each edge, so that Tab finds a next one. */
const spareRows = 2;
/** Older ones are asked for so far ahead that they are there in time. */
const aheadRows = 600;

const scroller = ref<HTMLElement>();
const size = useSize(scroller);
const first = computed(() => Math.max(0, Math.floor(top.value / rowHeight) - spareRows));
const end = computed(() => first.value + Math.ceil(size.height / rowHeight) + 2 * spareRows + 1);
const inSight = computed(() => props.rows.slice(first.value, end.value));

watch(end, () => emit('need', first.value > 0 ? end.value + aheadRows : 0));
onMounted(() => (scroller.value!.scrollTop = top.value));
</script>

<template>
  <div
    ref="scroller"
    class="scroller"
    tabindex="0"
    role="group"
    :aria-label="t('alerts.list')"
    data-test="alerts"
    @scroll.passive="top = scroller!.scrollTop"
  >
    <!-- A row that leaves at one edge comes back at the other, with another alert: that is cheaper than a new one. -->
    <ul :style="{ height: `${rows.length * rowHeight}px` }">
      <li
        v-for="(row, index) in inSight"
        :key="(first + index) % (end - first)"
        :style="{ top: `${(first + index) * rowHeight}px` }"
        :aria-posinset="first + index + 1"
        :aria-setsize="isWhole ? rows.length : -1"
      >
        <AlertRow :row="row" />
      </li>
    </ul>
  </div>
</template>

<style scoped>
.scroller {
  max-height: max(360px, 100dvh - 400px);
  overflow-y: auto;
  overflow-anchor: none;
  outline-offset: -2px;
  background: rgb(var(--v-theme-surface));
}
ul {
  position: relative;
  list-style: none;
  contain: strict;
}
li {
  position: absolute;
  inset-inline: 0;
  contain: content;
}
</style>
