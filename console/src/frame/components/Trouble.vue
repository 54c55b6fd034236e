<!-- Why a request has failed. The server's own sentence is English. -->
<script setup lang="ts">
import type { ApiError } from '@/api/client';
import { t } from '../texts';
import Words from './Words.vue';

defineProps<{ error: ApiError; retry?: () => unknown }>();

/** Other client errors reject the request itself, so a retry fails again. */
const mayPass = ({ status }: ApiError) => status < 400 || status >= 500 || [408, 409, 429].includes(status);
</script>

<template>
  <div class="trouble row" role="alert">
    <p v-if="error.code === 'unreachable'">{{ t('frame.unreachable') }}</p>
    <p v-else>
      {{ t(error.status >= 400 && error.status < 500 ? 'frame.refused' : 'frame.failed') }}
      <Words lang="en" :text="error.message" />
    </p>
    <v-btn v-if="retry && mayPass(error)" variant="outlined" size="small" @click="retry()">{{
      t('frame.retry')
    }}</v-btn>
  </div>
</template>

<style scoped>
.trouble {
  justify-content: space-between;
  padding: 10px 14px;
  border-left: 3px solid rgb(var(--v-theme-error));
  border-radius: 4px;
  background: rgba(var(--v-theme-error), 0.09);
  overflow-wrap: anywhere;
}
</style>
