<script setup lang="ts">
import { mdiBellOutline, mdiPause, mdiPlay } from '@mdi/js';
import { ref, watch } from 'vue';
import AlertRow from '@/alerts/AlertRow.vue';
import { useAttention } from '@/alerts/attention';
import { useFeed } from '@/alerts/feed';
import Badge from '@/frame/components/Badge.vue';
import Empty from '@/frame/components/Empty.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { t } from '@/frame/texts';

const liveRows = 10;
/** A screen reader is told of one alert in so much time, however many come. */
const quietMs = 15_000;

const isPaused = ref(false);
const { hasAttention, listeners } = useAttention();
const { feed, request, retry } = useFeed({
  search: () => ({}),
  liveRows,
  isHeld: () => isPaused.value || hasAttention.value,
});

const announcement = ref('');
let announcedAt = -Infinity;
watch(
  () => feed.rows,
  (now, before) => {
    if (
      !now?.length ||
      !before ||
      now[0].id === before[0]?.id ||
      isPaused.value ||
      performance.now() - announcedAt < quietMs
    )
      return;
    announcedAt = performance.now();
    announcement.value = t('shift.alerts.new', { text: now[0].text });
  },
);
</script>

<template>
  <Panel :title="t('shift.alerts.title')" :request="request" flush>
    <template #actions>
      <Badge v-if="feed.hasNewer" tone="primary">{{ t('shift.alerts.waiting') }}</Badge>
      <v-btn
        :icon="isPaused ? mdiPlay : mdiPause"
        :variant="isPaused ? 'tonal' : 'text'"
        size="small"
        density="comfortable"
        :title="t('shift.alerts.hold')"
        :aria-label="t('shift.alerts.hold')"
        :aria-pressed="isPaused"
        @click="isPaused = !isPaused"
      />
    </template>
    <p class="d-sr-only" aria-live="polite" data-test="announcement">{{ announcement }}</p>
    <Trouble v-if="feed.error" :error="feed.error" :retry="retry" class="mx-4 mb-4" />
    <p v-else-if="!feed.rows" class="muted px-4 pb-4">{{ t('frame.loading') }}</p>
    <Empty v-else-if="feed.rows.length === 0" :icon="mdiBellOutline" :text="t('alerts.noneYet')" />
    <ul v-on="listeners">
      <li v-for="row in feed.rows?.slice(0, liveRows)" :key="row.id"><AlertRow :row="row" /></li>
    </ul>
    <p v-if="feed.rows?.length" class="all">
      <router-link to="/alerts">{{ t('shift.alerts.all') }}</router-link>
    </p>
  </Panel>
</template>

<style scoped>
ul {
  list-style: none;
}
.all {
  padding: 10px 16px;
  border-top: 1px solid var(--line);
}
</style>
