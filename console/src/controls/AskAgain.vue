<!-- For what changes without the server telling of it. -->
<script setup lang="ts">
import { mdiRefresh } from '@mdi/js';
import { t } from '@/frame/texts';
</script>

<template>
  <v-btn
    :icon="mdiRefresh"
    variant="text"
    size="small"
    density="comfortable"
    :title="t('controls.askAgain')"
    :aria-label="t('controls.askAgain')"
  />
</template>
