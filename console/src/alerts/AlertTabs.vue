<script setup lang="ts">
import { t } from '@/frame/texts';
</script>

<template>
  <nav class="tabs" :aria-label="t('alerts.views')">
    <router-link to="/alerts">{{ t('alerts.listTab') }}</router-link>
    <router-link to="/alerts/groups">{{ t('alerts.groups.tab') }}</router-link>
    <router-link to="/alerts/silences">{{ t('alerts.titles.silences') }}</router-link>
  </nav>
</template>

<style scoped>
.tabs {
  display: flex;
  flex-wrap: wrap;
  border-bottom: 1px solid var(--line);
}
.tabs a {
  margin-bottom: -1px;
  padding: 8px 14px;
  border-bottom: 2px solid transparent;
  color: var(--muted);
  font-weight: 500;
  text-decoration: none;
}
.tabs a[aria-current='page'] {
  border-color: currentColor;
  color: rgb(var(--v-theme-primary));
}
</style>
