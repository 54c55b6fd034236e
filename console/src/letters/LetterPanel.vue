<!-- One dead letter as a whole, to be mended and sent again. -->
<script setup lang="ts">
import { computed, onMounted, ref, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request, type ApiRequest } from '@/api/client';
import type { Shape } from '@/api/types';
import Choice from '@/frame/components/Choice.vue';
import Empty from '@/frame/components/Empty.vue';
import Fields from '@/frame/components/Fields.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { confirmAndSend, notify } from '@/frame/dialogs';
import { formatBytes } from '@/frame/numbers';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { runs } from '@/pipelines/runs';
import { wayOf } from './way';

const props = defineProps<{ program: Shape<'ProgramOverview'>; letterId: string; isOwn: boolean }>();
const emit = defineEmits<{ changed: []; close: [] }>();
const session = useSession();
const parts = computed(() => ({ path: { id: props.program.id }, query: { id: props.letterId } }));
const asked = useAnswer(() => request('get', '/api/v1/pipelines/{id}/dlq', parts.value));
const letter = computed(() => asked.data?.entries[0]);
/** Equal letters have one id. */
const count = computed(() => asked.data?.total ?? 0);

const record = ref('');
watch(letter, (now) => (record.value = now?.record ?? ''));
const isMended = computed(() => record.value !== (letter.value?.record ?? ''));
const maySend = computed(() => session.may('deploy') && runs(props.program));
const mayMend = computed(() => maySend.value && props.isOwn && !letter.value?.truncated);
const target = ref('connector');
const targets = computed(() =>
  ['connector', 'input'].map((value) => ({
    value,
    title: t(`letters.targets.${value}`, { connector: letter.value?.connector }),
  })),
);
const refusal = ref('');
watch([record, target], () => (refusal.value = ''));

const top = ref<HTMLElement>();
onMounted(() => top.value?.focus());

function finish(text: string): void {
  notify(text);
  emit('changed');
  emit('close');
}

async function sendAgain(): Promise<void> {
  const isForConnector = letter.value?.kind === 'refused' && target.value === 'connector';
  const to = isForConnector ? undefined : 'input';
  const { path, query } = parts.value;
  const sending: ApiRequest<{ replayed: number; errors?: { error: string }[] }> = isMended.value
    ? request('post', '/api/v1/pipelines/{id}/dlq/resubmit', { path, body: { ...query, record: record.value, to } })
    : request('post', '/api/v1/pipelines/{id}/dlq/replay', { path, query: { ...query, to } });
  const kind = isMended.value ? 'mend' : 'send';
  const done = await confirmAndSend(sending, {
    title: t(`letters.${kind}.title`),
    text: t(`letters.${kind}.effect`, {
      count: count.value,
      name: isForConnector ? letter.value?.connector : props.program.name,
    }),
    action: t('letters.send.action'),
  });
  if (!done) return;
  refusal.value = done.errors?.[0]?.error ?? '';
  if (refusal.value) return;
  if (done.replayed > 0) finish(t('letters.accepted'));
  else await asked.reload();
}

async function remove(): Promise<void> {
  const done = await confirmAndSend(request('delete', '/api/v1/pipelines/{id}/dlq', parts.value), {
    title: t('letters.removeAll.title', { count: count.value }),
    text: t('letters.removeOne', { count: count.value }),
    action: t('letters.removeAll.action'),
    danger: true,
  });
  if (done) finish(t('letters.removed', { count: done.removed }));
}
</script>

<template>
  <div ref="top" tabindex="-1" class="letter">
    <Panel :title="t('letters.one', { id: letterId })" :asked="asked">
      <template #actions>
        <v-btn variant="text" @click="emit('close')">{{ t('frame.close') }}</v-btn>
      </template>
      <Empty v-if="!letter" :text="t('letters.gone')" />
      <div v-else class="stack">
        <div>
          <p class="font-weight-bold"><Words lang="en" :text="letter.error" /></p>
          <p class="muted">
            {{ wayOf(letter) }} · <Moment :time="letter.timestamp" />
            <template v-if="count > 1"> · {{ t('letters.equal', { count }) }}</template>
          </p>
        </div>
        <Fields :fields="letter.from" />
        <p v-if="letter.truncated">{{ t('letters.truncated', { size: formatBytes(letter.record_bytes ?? 0) }) }}</p>
        <template v-if="letter.record_base64">
          <p>{{ t('letters.base64') }}</p>
          <pre class="block" tabindex="0">{{ letter.record_base64 }}</pre>
        </template>
        <v-textarea
          v-if="mayMend"
          v-model="record"
          :label="t('letters.record')"
          class="mono"
          rows="4"
          spellcheck="false"
        />
        <pre v-else-if="letter.record" class="block" tabindex="0">{{ letter.record }}</pre>
        <p v-if="refusal" class="text-error" role="alert">
          {{ t('letters.stays') }} <Words lang="en" :text="refusal" />
        </p>
        <div v-if="session.may('deploy')" class="row">
          <Choice
            v-if="maySend && letter.kind === 'refused'"
            v-model="target"
            :label="t('letters.target')"
            :items="targets"
          />
          <v-btn v-if="maySend" color="primary" @click="sendAgain">
            {{ t(isMended ? 'letters.mend.button' : 'letters.send.button') }}
          </v-btn>
          <v-btn variant="tonal" color="error" @click="remove">{{ t('letters.removeAll.action') }}</v-btn>
        </div>
      </div>
    </Panel>
  </div>
</template>

<style scoped>
.letter {
  outline: none;
  overflow-wrap: anywhere;
}
pre {
  max-height: 240px;
  white-space: pre-wrap;
}
</style>
