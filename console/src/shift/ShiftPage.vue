<script setup lang="ts">
import { useLive } from '@/api/live';
import Page from '@/frame/components/Page.vue';
import { t } from '@/frame/texts';

const live = useLive();
</script>

<template>
  <Page :title="live.overview?.summary ?? t('frame.loading')" />
</template>
