<!-- The number of open alerts, as a link to them. No health level has its colour. -->
<script setup lang="ts">
import { mdiBell } from '@mdi/js';
import Badge from '@/frame/components/Badge.vue';
import { t } from '@/frame/texts';

defineProps<{ count: number; critical: number; pipeline?: string }>();
</script>

<template>
  <router-link v-if="count" :to="{ path: '/alerts', query: { state: 'open', pipeline } }" data-test="open-alerts">
    <Badge tone="primary">
      <v-icon :icon="mdiBell" size="1.1em" class="mr-1" />{{ t('shift.causes.open_alerts', { count })
      }}{{ critical ? t('shift.facts.critical', { count: critical }) : '' }}
    </Badge>
  </router-link>
</template>

<style scoped>
a {
  text-decoration: none;
}
a .badge {
  font-size: inherit;
  white-space: normal;
}
</style>
