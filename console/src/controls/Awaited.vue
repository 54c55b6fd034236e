<!-- The part of a panel that waits for an answer, while the fields above it stay and keep the focus. -->
<script setup lang="ts">
import type { Asked } from '@/api/answer';
import Trouble from '@/frame/components/Trouble.vue';
import { t } from '@/frame/texts';

defineProps<{ asked: Asked<unknown> }>();
</script>

<template>
  <Trouble v-if="asked.error" :error="asked.error" :retry="asked.reload" class="ma-4 mt-0" />
  <p v-else-if="asked.data === undefined" class="muted px-4 pb-4" role="status">{{ t('frame.loading') }}</p>
  <slot v-if="asked.data !== undefined" />
</template>
