<!-- What the server found in the file, and everything that it skipped or assumed. -->
<script setup lang="ts">
import { computed } from 'vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import Words from '@/frame/components/Words.vue';
import { formatBytes } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import BadRecords from '@/rules/trying/BadRecords.vue';
import { withoutBulk } from '@/rules/trying/trial';
import { useGuide } from '../guide';
import FieldTable from './FieldTable.vue';
import ReadingOptions from './ReadingOptions.vue';
import type { Upload } from './upload';

const props = defineProps<{ upload: Upload }>();
const guide = useGuide();

const summary = computed(() => {
  if (guide.isReading) return t('start.data.reading');
  const size = formatBytes(props.upload.size);
  if (!guide.data) return size;
  const { rows, times, hasTimes } = guide.data;
  const span = hasTimes ? [t('start.data.range', { from: formatTime(times[0]), to: formatTime(times.at(-1)!) })] : [];
  return [t('start.data.rows', { count: rows.length }), ...span, size].join(' · ');
});
</script>

<template>
  <Panel :title="upload.name" :request="withoutBulk(guide.reading)" :aria-busy="guide.isReading" flush>
    <div class="stack findings">
      <p role="status">{{ summary }}</p>
      <Trouble v-if="guide.error" :error="guide.error" :retry="guide.read" />
      <template v-else-if="guide.inference">
        <v-alert v-if="!guide.settings" type="error" :text="t('start.data.empty')" />
        <v-alert v-else-if="!guide.data?.hasTimes" type="info" :text="t('start.data.noTime')" />
        <v-alert
          v-if="upload.isTruncated || guide.inference.truncated"
          type="warning"
          :text="t('start.data.truncated', { count: guide.inference.events.length })"
        />
        <BadRecords :count="guide.inference.bad_record_count" :records="guide.inference.bad_records" />
        <details v-if="guide.inference.notes.length" :open="guide.inference.notes.some(({ warning }) => warning)">
          <summary class="muted cursor-pointer">
            {{ t('start.data.notes', { count: guide.inference.notes.length }) }}
          </summary>
          <p
            v-for="{ text, warning } in guide.inference.notes"
            :key="text"
            class="mt-1"
            :class="warning ? 'text-warning' : 'muted'"
          >
            <Words lang="en" :text="text" />
          </p>
        </details>
      </template>
    </div>
    <ReadingOptions v-if="guide.inference || guide.error" :upload="upload" />
  </Panel>
  <Panel v-if="guide.data" :title="t('start.data.columns')" flush><FieldTable :data="guide.data" /></Panel>
</template>

<style scoped>
.findings {
  gap: 10px;
  padding: 0 16px 16px;
  overflow-wrap: anywhere;
}
</style>
