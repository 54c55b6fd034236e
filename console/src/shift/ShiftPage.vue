<script setup lang="ts">
import { mdiAlert, mdiAlertOctagon, mdiCheckCircle, mdiCircleOutline, mdiHelpCircle } from '@mdi/js';
import { computed } from 'vue';
import { useLive } from '@/api/live';
import Page from '@/frame/components/Page.vue';
import Words from '@/frame/components/Words.vue';
import { levelTones } from '@/frame/health';
import { t } from '@/frame/texts';
import FirstSteps from './FirstSteps.vue';
import Issues from './Issues.vue';
import LastAlerts from './LastAlerts.vue';
import OpenAlerts from './OpenAlerts.vue';
import Pipelines from './Pipelines.vue';
import { useRates } from './rates';
import { summaryOf } from './sentences';
import Tiles from './Tiles.vue';

const live = useLive();
const rates = useRates();
const sentence = computed(() => {
  if (live.isStale) return t('frame.live.unknown');
  return live.overview ? summaryOf(live.overview) : t('frame.loading');
});
const icons = {
  inactive: mdiCircleOutline,
  ok: mdiCheckCircle,
  unknown: mdiHelpCircle,
  warning: mdiAlert,
  critical: mdiAlertOctagon,
};
const sign = computed(() => {
  const level = live.isStale ? 'unknown' : (live.overview?.faults.level ?? 'inactive');
  return { icon: icons[level], color: levelTones[level] };
});
</script>

<template>
  <Page :title="sentence">
    <template #title>
      <span class="sentence"
        ><v-icon v-bind="sign" size="1.15em" /><Words :text="sentence" aria-live="polite" aria-atomic="true"
      /></span>
    </template>
    <template v-if="live.overview?.open_alerts.count" #lead><OpenAlerts v-bind="live.overview.open_alerts" /></template>
    <Issues
      v-if="live.overview"
      :issues="live.overview.faults.issues"
      :omitted="live.overview.faults.issue_count - live.overview.faults.issues.length"
    />
    <FirstSteps v-if="live.overview?.total === 0" />
    <template v-else-if="live.overview">
      <Tiles :sums="live.overview.sums" :rates="rates" :is-part="live.overview.pagination.has_more" />
      <div class="columns">
        <Pipelines :overview="live.overview" :rates="rates" />
        <LastAlerts />
      </div>
    </template>
  </Page>
</template>

<style scoped>
.sentence {
  display: flex;
  gap: 0.45em;
}
.sentence .v-icon {
  margin-top: 0.08em;
}
.columns {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  align-items: start;
  gap: 16px;
}
@media (min-width: 1200px) {
  .columns {
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }
}
</style>
