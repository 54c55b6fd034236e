<script setup lang="ts">
import { mdiMapMarkerQuestionOutline } from '@mdi/js';
import Empty from '../components/Empty.vue';
import Page from '../components/Page.vue';
import { t } from '../texts';
</script>

<template>
  <Page :title="t('frame.titles.notFound')">
    <Empty :icon="mdiMapMarkerQuestionOutline" :text="t('frame.notFound', { path: $route.path })">
      <v-btn color="primary" to="/">{{ t('frame.toStart') }}</v-btn>
    </Empty>
  </Page>
</template>
