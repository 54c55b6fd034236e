<!-- The events on which the program is tried: those that a pipeline has recorded, or a file. -->
<script setup lang="ts">
import { mdiFileUploadOutline, mdiRefresh } from '@mdi/js';
import { computed, ref, shallowRef, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useQuery } from '@/frame/address';
import Choice from '@/frame/components/Choice.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import Words from '@/frame/components/Words.vue';
import { formatBytes } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { isoTime } from '@/frame/time';
import { usePipelines } from '../pipelines';
import RecordingNote from './RecordingNote.vue';
import { eventsOf, formatOf, handedOver, isTable, linesOf, sampleBytesMax, type Sample } from './sample';

const props = withDefaults(defineProps<{ own?: string; latestCount?: number }>(), { latestCount: 1000 });
const emit = defineEmits<{ taken: [sample: Sample | undefined] }>();
const shownLines = 20;

const pipelines = usePipelines();
const origin = useQuery('sample', props.own ?? '');
const origins = computed(() => [...(props.own ? [] : [{ value: '', title: '–' }]), ...pipelines.items.value]);
const minutes = useQuery('minutes');
const stretches = computed(() => [
  { value: '', title: t('rules.sample.latest', { count: props.latestCount }) },
  ...[5, 15, 60].map((count) => ({ value: String(count), title: t('rules.sample.minutes', { count }) })),
]);
const now = ref(Date.now());
watch([origin, minutes], () => (now.value = Date.now()), { flush: 'sync' });

const file = shallowRef(handedOver.file);
delete handedOver.file;
const hasTable = computed(() => isTable(file.value?.events ?? ''));
const eventType = ref('');
const refusal = ref('');
const chooser = ref<HTMLInputElement>();

const recording = useAnswer(() => {
  if (file.value || !origin.value) return null;
  const ms = Number(minutes.value) * 60_000;
  const query = ms > 0 ? { from: isoTime(now.value - ms) } : { limit: props.latestCount };
  return request('get', '/api/v1/pipelines/{id}/recording', { path: { id: origin.value }, query });
});

function refresh(): void {
  now.value = Date.now();
  if (!minutes.value) void recording.reload();
}

const sample = computed((): Sample | undefined => {
  if (!file.value) return recording.data?.count ? { events: recording.data.events, format: 'jsonl' } : undefined;
  return {
    events: file.value.events,
    format: hasTable.value ? undefined : formatOf(file.value.name),
    event_type: eventType.value.trim() || undefined,
  };
});
const lines = computed(() => (hasTable.value ? [] : linesOf(sample.value?.events ?? '')));
watch(sample, (taken) => emit('taken', taken), { immediate: true });

async function take(given: File | undefined): Promise<void> {
  if (!given) return;
  const { name, size } = given;
  const isTooLarge = size > sampleBytesMax;
  const events = isTooLarge ? undefined : await eventsOf(given).catch(() => undefined);
  const sizes = { size: formatBytes(size), most: formatBytes(sampleBytesMax) };
  refusal.value =
    events === undefined ? t(`rules.sample.${isTooLarge ? 'tooLarge' : 'unreadable'}`, { name, ...sizes }) : '';
  if (events !== undefined) file.value = { name, events };
  if (events && isTable(events)) eventType.value = name.replace(/\.[^.]*$/, '');
  if (chooser.value) chooser.value.value = '';
}
defineExpose({ take });
</script>

<template>
  <Panel :title="t('rules.sample.title')" :request="recording.request">
    <template #actions>
      <v-btn v-if="recording.request" variant="text" size="small" :prepend-icon="mdiRefresh" @click="refresh">
        {{ t('rules.sample.refresh') }}
      </v-btn>
      <v-btn variant="text" size="small" :prepend-icon="mdiFileUploadOutline" @click="chooser?.click()">
        {{ t('rules.sample.choose') }}
      </v-btn>
      <input ref="chooser" type="file" hidden @change="take(chooser?.files?.[0])" />
    </template>
    <div class="stack sample">
      <v-alert v-if="refusal" type="error"><Words :text="refusal" /></v-alert>
      <div v-if="file" class="row">
        <Words v-if="hasTable" class="grows" :text="t('rules.sample.table', { name: file.name })" />
        <Words v-else class="grows" :text="t('rules.sample.file', { name: file.name, count: lines.length })" />
        <v-text-field v-model="eventType" class="grows" :label="t('rules.sample.eventType')" />
        <v-btn variant="text" size="small" @click="file = undefined">{{ t('rules.sample.putAway') }}</v-btn>
      </div>
      <template v-else>
        <div v-if="pipelines.items.value.length" class="row choices">
          <Choice v-model="origin" class="grows" :label="t('rules.sample.origin')" :items="origins" />
          <Choice v-if="origin" v-model="minutes" class="grows" :label="t('rules.sample.stretch')" :items="stretches" />
        </div>
        <Trouble v-if="recording.error" :error="recording.error" :retry="recording.reload" />
        <RecordingNote v-else-if="recording.data" :recording="recording.data" />
        <p v-else-if="origin" class="muted" role="status">{{ t('frame.loading') }}</p>
        <p v-if="!sample && !recording.loading" class="muted">{{ t('rules.sample.drop') }}</p>
      </template>
      <details v-if="lines.length">
        <summary class="muted">{{ t('rules.sample.show', { count: Math.min(lines.length, shownLines) }) }}</summary>
        <pre class="block mt-2" tabindex="0">{{
          lines
            .slice(0, shownLines)
            .map((line) => line.slice(0, 1000))
            .join('\n')
        }}</pre>
      </details>
    </div>
  </Panel>
</template>

<style scoped>
.sample {
  gap: 8px;
}
.choices {
  row-gap: 16px;
  margin-top: 4px;
}
.grows {
  flex: 1 1 180px;
}
summary {
  cursor: pointer;
}
</style>
