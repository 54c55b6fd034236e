<script setup lang="ts">
import { mdiAlert, mdiAlertOctagon, mdiCheckCircle, mdiCircleOutline } from '@mdi/js';
import { computed } from 'vue';
import { useLive } from '@/api/live';
import Page from '@/frame/components/Page.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import FirstSteps from './FirstSteps.vue';
import LastAlerts from './LastAlerts.vue';
import Pipelines from './Pipelines.vue';
import { useRates } from './rates';
import { summaryOf } from './sentences';
import Tiles from './Tiles.vue';

const live = useLive();
const rates = useRates();
const sentence = computed(() => (live.overview ? summaryOf(live.overview) : t('frame.loading')));
const sign = computed(() => {
  // What was fine when the server was last heard of is not shown as fine now.
  const worst = live.trouble ? undefined : live.overview?.programs[0]?.health;
  if (worst === 'failed') return { icon: mdiAlertOctagon, color: 'error' };
  if (worst === 'late') return { icon: mdiAlert, color: 'warning' };
  if (worst === 'fine' || worst === 'silent') return { icon: mdiCheckCircle, color: 'success' };
  return { icon: mdiCircleOutline, color: 'secondary' };
});
</script>

<template>
  <Page :title="sentence">
    <template #title>
      <span class="sentence"
        ><v-icon v-bind="sign" size="1.15em" /><Words :text="sentence" aria-live="polite" aria-atomic="true"
      /></span>
    </template>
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
