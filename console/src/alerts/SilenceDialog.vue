<script setup lang="ts">
import { computed, ref, useId } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import FormDialog from '@/controls/FormDialog.vue';
import Choice from '@/frame/components/Choice.vue';
import { notify } from '@/frame/dialogs';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import type { Silence } from './alert';
import { usePipelineItems } from './choices';

const props = defineProps<{ about?: { rule: string; key?: string | null; pipeline_id: string } }>();
const rule = ref(props.about?.rule ?? '');
const key = ref(props.about?.key ?? '');
const pipeline = ref(props.about?.pipeline_id ?? '');
const duration = ref('2h');
const comment = ref('');

const pipelines = usePipelineItems(() => pipeline.value);
const known = useAnswer(() => request('get', '/api/v1/alert-rules'));
const ruleNames = computed(() => new Set(known.data?.rules.map((each) => each.rule)));
const listId = useId();
const durations = computed(() => [
  ...[1, 2, 4, 8, 12].map((count) => ({ value: `${count}h`, title: t('alerts.silence.hours', { count }) })),
  ...[1, 3, 7, 30].map((count) => ({ value: `${count}d`, title: t('alerts.silence.days', { count }) })),
]);
const asked = computed(() =>
  request('post', '/api/v1/silences', {
    body: {
      rule: rule.value.trim(),
      key: key.value || undefined,
      pipeline: pipeline.value || undefined,
      duration: duration.value,
      comment: comment.value.trim() || undefined,
    },
  }),
);
const report = ({ pending_workers, expires_at }: Silence) =>
  notify(
    pending_workers
      ? t('alerts.silence.pending', { count: pending_workers })
      : t('alerts.silence.done', { time: formatTime(expires_at, { dated: true }) }),
  );
</script>

<template>
  <FormDialog
    :title="t('alerts.silence.title')"
    :effect="t('alerts.silence.effect')"
    :action="t('alerts.silence.action')"
    :request="asked"
    @done="report"
  >
    <v-text-field
      v-model="rule"
      :label="t('alerts.rule')"
      :list="listId"
      autocomplete="off"
      autocapitalize="off"
      required
    />
    <datalist :id="listId"><option v-for="name in ruleNames" :key="name" :value="name" /></datalist>
    <v-text-field
      v-model="key"
      :label="t('alerts.key')"
      :placeholder="t('alerts.search.all')"
      persistent-placeholder
      autocomplete="off"
      autocapitalize="off"
    />
    <Choice v-model="pipeline" :label="t('alerts.pipeline')" :items="pipelines" />
    <Choice v-model="duration" :label="t('alerts.silence.duration')" :items="durations" />
    <v-text-field v-model="comment" :label="t('alerts.optionalComment')" autocomplete="off" maxlength="1000" />
  </FormDialog>
</template>
