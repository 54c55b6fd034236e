<!-- A button that no longer applies keeps its place, so that a second tap cannot hit another one. -->
<script setup lang="ts">
import { mdiBellOffOutline } from '@mdi/js';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import type { StoredAlert } from './alert';
import type { Action } from './changes';

const props = defineProps<{ subject: string; state: StoredAlert['state'] }>();
defineEmits<{ act: [action: Action]; silence: [] }>();
const session = useSession();
const labelOf = (action: string) => `${t(`alerts.${action}.action`)}: ${props.subject}`;
</script>

<template>
  <div v-if="session.may('deploy')" class="row">
    <v-btn
      variant="tonal"
      color="primary"
      height="40"
      :disabled="state !== 'open'"
      :aria-label="labelOf('acknowledge')"
      @click="$emit('act', 'acknowledge')"
    >
      {{ t('alerts.acknowledge.action') }}
    </v-btn>
    <v-btn
      variant="tonal"
      height="40"
      :disabled="state === 'resolved'"
      :aria-label="labelOf('resolve')"
      @click="$emit('act', 'resolve')"
    >
      {{ t('alerts.resolve.action') }}
    </v-btn>
    <v-btn
      variant="text"
      size="small"
      :icon="mdiBellOffOutline"
      :title="t('alerts.silence.action')"
      :aria-label="labelOf('silence')"
      @click="$emit('silence')"
    />
  </div>
</template>
