<!-- The values of the alert's key around the match, with the rule's thresholds and the matched events. -->
<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Answer } from '@/api/types';
import type { Point, Range } from '@/controls/chart/chart';
import TimeChart from '@/controls/chart/TimeChart.vue';
import { setQuery, useQuery } from '@/frame/address';
import Choice from '@/frame/components/Choice.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import { formatValue } from '@/frame/values';
import type { StoredAlert } from './alert';

type Values = Answer<'get', '/api/v1/alerts/{id}/values'>;

const props = defineProps<{ alert: StoredAlert }>();
const [field, type] = [useQuery('field'), useQuery('type')];
const asked = useAnswer(() =>
  request('get', '/api/v1/alerts/{id}/values', {
    path: { id: props.alert.id },
    query: { field: field.value || undefined, event_type: type.value || undefined },
  }),
);
const values = computed(() => asked.data);

/** They stay while another field loads, so that the list keeps the focus. */
const fields = shallowRef<Values['fields']>([]);
watch(values, (now) => now && (fields.value = now.fields));
const items = computed(() => {
  const hasTypes = new Set(fields.value.map(({ event_type }) => event_type)).size > 1;
  return fields.value.map((each, index) => ({
    value: String(index),
    title: hasTypes ? `${each.event_type}: ${each.field}` : each.field,
  }));
});
const chosen = computed({
  get: () =>
    String(
      fields.value.findIndex(
        (each) => (!field.value || each.field === field.value) && (!type.value || each.event_type === type.value),
      ),
    ),
  set: (index) => void setQuery({ field: fields.value[+index].field, type: fields.value[+index].event_type }),
});

const signs = { '<': '<', '<=': '≤', '>': '>', '>=': '≥' };
const chart = computed(() => {
  if (!values.value?.series) return undefined;
  const { series, points, matched, thresholds, from, until } = values.value;
  const period: Range = [Date.parse(from), Date.parse(until)];
  const curve = points.map(({ timestamp, value }): Point => [Date.parse(timestamp), value]);
  const [first, last] = [Math.min(curve[0]?.[0] ?? Infinity, period[0]), Math.max(curve.at(-1)?.[0] ?? 0, period[1])];
  const margin = (last - first || 60_000) / 50;
  const hasMatched = matched.length > 0;
  return {
    label: t('alerts.values.chart', { field: series.field, count: points.length }),
    series: curve.length ? [{ name: series.field, points: curve }] : [],
    span: [first - margin, last + margin] as Range,
    thresholds: thresholds.flatMap(({ comparison, value }) =>
      typeof value === 'number' ? { value, label: `${series.field} ${signs[comparison]} ${formatValue(value)}` } : [],
    ),
    marks: (hasMatched ? matched : [{ timestamp: props.alert.timestamp, value: undefined }]).map(
      ({ timestamp, value }) => ({
        time: Date.parse(timestamp),
        value: value ?? undefined,
        label: [formatTime(timestamp), formatValue(value ?? '')].filter(Boolean).join(': '),
      }),
    ),
    marksLabel: t(hasMatched ? 'alerts.values.matched' : 'alerts.values.alert'),
    band: period[0] < period[1] ? period : undefined,
    bandLabel: t('alerts.values.period'),
  };
});
const subject = computed(() => {
  const series = values.value?.series;
  const tests = series?.where.map(({ field, value }) => `${field} = ${formatValue(value)}`).join(', ');
  return series && t(tests ? 'alerts.values.some' : 'alerts.values.all', { type: series.event_type, tests });
});
const notes = computed(() => {
  if (!values.value) return [];
  const { recording, truncated, thresholds } = values.value;
  return [
    ...(recording === 'complete' ? [] : [t(`alerts.values.recording.${recording}`)]),
    ...(truncated ? [t('alerts.values.truncated')] : []),
    ...thresholds
      .filter(({ value }) => typeof value !== 'number')
      .map(({ expression }) => t('alerts.values.unknownLimit', { expression })),
  ];
});
</script>

<template>
  <Panel :title="t('alerts.values.title')" :asked="asked">
    <template #actions>
      <Choice v-if="items.length > 1" v-model="chosen" class="field" :label="t('alerts.values.field')" :items="items" />
    </template>
    <template v-if="chart">
      <p v-if="chart.series.length" class="muted mb-2" data-test="values-subject">{{ subject }}</p>
      <TimeChart v-bind="chart" :height="240" data-test="alert-chart" />
    </template>
    <p v-else-if="values?.recording === 'complete'" class="muted">{{ t('alerts.values.none') }}</p>
    <p v-for="note in notes" :key="note" class="mt-2 muted" data-test="values-note"><Words :text="note" /></p>
    <p v-if="values?.reason" class="muted" lang="en">{{ values.reason }}</p>
  </Panel>
</template>

<style scoped>
.field {
  width: min(200px, 48%);
  margin-top: 6px;
}
p {
  overflow-wrap: anywhere;
}
</style>
