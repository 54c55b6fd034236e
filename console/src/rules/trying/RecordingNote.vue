<!-- Which recorded events are looked at, and whether that is all of the stretch. -->
<script setup lang="ts">
import type { Answer } from '@/api/types';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';

defineProps<{ recording: Answer<'get', '/api/v1/pipelines/{id}/recording'> }>();
</script>

<template>
  <p v-if="recording.first && recording.last" data-test="recording">
    {{
      t('rules.recording.events', {
        count: recording.count,
        first: formatTime(recording.first),
        last: formatTime(recording.last),
      })
    }}
    <strong v-if="recording.truncated">{{ t('rules.recording.cut') }}</strong>
    <template v-else>{{ t('rules.recording.whole') }}</template>
  </p>
  <p v-else class="muted" data-test="recording">{{ t('rules.recording.none') }}</p>
</template>
