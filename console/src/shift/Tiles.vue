<!-- The numbers of all pipelines together. -->
<script setup lang="ts">
import { computed } from 'vue';
import type { Shape } from '@/api/types';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import type { Rates } from './rates';

const props = defineProps<{ sums: Shape<'Sums'>; rates: Map<string, Rates> | undefined; isPart: boolean }>();
const rate = (name: keyof Rates) => props.rates && [...props.rates.values()].reduce((sum, each) => sum + each[name], 0);
const tiles = computed(() => [
  { name: 'eventRate', value: rate('events'), isLeast: props.isPart },
  { name: 'resultRate', value: rate('results'), isLeast: props.isPart },
  { name: 'events', value: props.sums.events },
  { name: 'open', value: props.sums.open_matches },
  { name: 'waiting', value: props.sums.waiting_events + props.sums.waiting_rows },
  { name: 'dead', value: props.sums.dead_letters, isLoss: props.sums.dead_letters > 0 },
]);
</script>

<template>
  <dl>
    <div v-for="tile in tiles" :key="tile.name" :data-test="`tile-${tile.name}`">
      <dt class="muted">{{ t(`shift.tiles.${tile.name}`) }}</dt>
      <dd :class="{ 'text-error': tile.isLoss }">
        {{ tile.value === undefined ? '–' : (tile.isLeast ? '≥ ' : '') + formatNumber(tile.value) }}
      </dd>
    </div>
  </dl>
</template>

<style scoped>
dl {
  display: grid;
  grid-template-columns: repeat(3, minmax(0, 1fr));
  gap: 1px;
  overflow: hidden;
  border: 1px solid var(--line);
  border-radius: 10px;
  background: var(--line) padding-box;
}
@media (min-width: 760px) {
  dl {
    grid-template-columns: repeat(6, minmax(0, 1fr));
  }
}
div {
  display: flex;
  flex-direction: column-reverse;
  justify-content: flex-end;
  padding: 10px clamp(10px, 1.2vw, 16px);
  background: rgb(var(--v-theme-surface));
  overflow-wrap: anywhere;
}
dt {
  font-size: 0.8125rem;
  line-height: 1.25;
}
dd {
  font-size: clamp(1rem, 0.8rem + 0.7vw, 1.4rem);
  font-weight: 600;
  font-variant-numeric: tabular-nums;
}
</style>
