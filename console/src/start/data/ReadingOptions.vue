<!-- Corrections to how the server reads the file. -->
<script setup lang="ts">
import { computed } from 'vue';
import FieldGrid from '@/controls/FieldGrid.vue';
import Choice from '@/frame/components/Choice.vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { ownZone } from '@/frame/time';
import { choicesOf } from '../format';
import { useGuide } from '../guide';
import LazyField from './LazyField.vue';
import { eventTypeOf, type Upload } from './upload';

defineProps<{ upload: Upload }>();
const guide = useGuide();

const hasOwnTypes = computed<boolean>((before) =>
  guide.isReading || guide.error
    ? Boolean(before)
    : guide.eventTypes.some(([name]) => name !== guide.options.event_type),
);
const eventTypes = computed(() =>
  guide.eventTypes.map(([value, count]) => ({ value, title: `${value} (${formatNumber(count)})` })),
);
const timeFields = computed(() => {
  const { data, options, timeField } = guide;
  const found = data?.hasTimes ? timeField || (data.fields.find(({ isTime }) => isTime)?.name ?? 'timestamp') : '';
  const detected = options.time_field
    ? t('start.data.automatic')
    : found
      ? t('start.data.detected', { name: found })
      : t('start.data.noneFound');
  const names = new Set([...(data?.fields.map(({ name }) => name) ?? []), options.time_field].filter(Boolean));
  return [{ value: '', title: detected }, ...choicesOf([...names])];
});
const zones = [
  { value: '', title: 'UTC' },
  ...choicesOf([...new Set([ownZone, ...Intl.supportedValuesOf('timeZone')])].filter((zone) => zone !== 'UTC')),
];
const decimals = computed(() => [
  { value: 'auto', title: t('start.data.automatic') },
  { value: 'point', title: '1,234.5' },
  { value: 'comma', title: '1.234,5' },
]);
</script>

<template>
  <FieldGrid>
    <Choice
      v-if="hasOwnTypes && guide.data"
      :model-value="guide.data.eventType"
      :label="t('start.data.eventType')"
      :items="eventTypes"
      @update:model-value="guide.chosenType = $event"
    />
    <LazyField
      v-else
      :model-value="guide.options.event_type"
      :label="t('start.data.eventType')"
      :placeholder="eventTypeOf(upload.name)"
      @update:model-value="guide.options.event_type = $event || eventTypeOf(upload.name)"
    />
    <Choice v-model="guide.options.time_field" :label="t('start.data.timeField')" :items="timeFields" />
    <Choice v-model="guide.options.time_zone" :label="t('start.data.timeZone')" :items="zones" />
    <LazyField
      v-if="upload.kind === 'workbook'"
      v-model="guide.options.sheet"
      :label="t('start.data.sheet')"
      placeholder="1"
    />
  </FieldGrid>
  <details>
    <summary class="muted mx-4 mb-3 cursor-pointer">{{ t('start.data.more') }}</summary>
    <FieldGrid class="align-start">
      <LazyField
        v-model="guide.options.time_format"
        :label="t('start.data.timeFormat')"
        :placeholder="t('start.data.automatic')"
        :hint="t('start.data.timeFormatHint')"
        persistent-hint
      />
      <Choice v-model="guide.options.decimal" :label="t('start.data.decimal')" :items="decimals" />
      <LazyField
        :model-value="String(guide.options.header_line ?? '')"
        type="number"
        min="1"
        :label="t('start.data.headerLine')"
        :placeholder="t('start.data.automatic')"
        @update:model-value="guide.options.header_line = Number($event) || undefined"
      />
      <v-checkbox
        v-model="guide.options.type_field"
        true-value="none"
        false-value="auto"
        :label="t('start.data.oneType')"
      />
    </FieldGrid>
  </details>
</template>
