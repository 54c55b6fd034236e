<!-- An alert in a list, as high as `rowHeight` says. -->
<script lang="ts">
export const rowHeight = 60;
</script>

<script setup lang="ts">
import { ruleTitle } from '@/frame/rule-title';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import type { Row } from './alert';
import Severity from './Severity.vue';

defineProps<{ row: Row }>();
const originOf = ({ state, silenced, rule, key, pipeline }: Row) =>
  [
    state !== 'open' && t(`alerts.states.${state}`),
    silenced && t('alerts.states.silenced'),
    ruleTitle({ rule, pipeline }),
    key,
    ruleTitle({ rule, pipeline }) !== pipeline && pipeline,
  ]
    .filter(Boolean)
    .join(' · ');
</script>

<template>
  <router-link :to="`/alerts/${row.id}`" class="alert-row" :style="{ height: `${rowHeight}px` }" data-test="alert">
    <span class="text" :class="{ handled: row.state !== 'open' }">{{ row.text }}</span>
    <Severity :severity="row.severity" class="severity" />
    <span class="origin muted">{{ originOf(row) }}</span>
    <time class="muted" :datetime="row.timestamp">{{ formatTime(row.timestamp) }}</time>
  </router-link>
</template>

<style scoped>
a.alert-row[href] {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto auto;
  align-content: center;
  align-items: baseline;
  gap: 1px 10px;
  padding: 0 16px;
  border-top: 1px solid var(--line);
  color: inherit;
  outline-offset: -2px;
  text-decoration: none;
  white-space: nowrap;
}
.alert-row:hover {
  background: rgb(var(--v-theme-surface-light));
}
.text,
.origin {
  overflow: hidden;
  text-overflow: ellipsis;
}
.text {
  grid-column: 1 / 3;
  font-weight: 500;
}
.handled {
  color: var(--muted);
  font-weight: 400;
}
.severity {
  justify-self: end;
}
.origin,
time {
  font-size: 0.8125rem;
}
time {
  grid-column: 2 / 4;
  font-variant-numeric: tabular-nums;
}
</style>
