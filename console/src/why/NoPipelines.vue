<script setup lang="ts">
import Empty from '@/frame/components/Empty.vue';
import { t } from '@/frame/texts';
</script>

<template>
  <Empty :text="t('why.noPipelines')">
    <v-btn variant="tonal" to="/rules">{{ t('rules.titles.list') }}</v-btn>
  </Empty>
</template>
