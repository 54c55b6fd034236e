<script setup lang="ts">
import { computed } from 'vue';
import { request } from '@/api/client';
import type { Overview } from '@/api/types';
import { useAttention } from '@/alerts/attention';
import { useQuery } from '@/frame/address';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';
import { levels, withoutAlerts } from './faults';
import PipelineCard from './PipelineCard.vue';
import type { Rates } from './rates';

const props = defineProps<{ overview: Overview; rates: Map<string, Rates> | undefined }>();
const opened = useQuery('open');
const { hasAttention, listeners } = useAttention();

/** The worst stand first, but the order stays while the user is in the list. */
const pipelines = computed<Overview['programs']>((before) => {
  const rank = (pipeline: Overview['programs'][number]) => levels.indexOf(withoutAlerts(pipeline).level);
  const programs = props.overview.programs.toSorted((a, b) => rank(a) - rank(b));
  if (!hasAttention.value || !before) return programs;
  const places = new Map(before.map(({ id }, index) => [id, index]));
  return [...programs].sort((a, b) => (places.get(a.id) ?? places.size) - (places.get(b.id) ?? places.size));
});
</script>

<template>
  <Panel :title="t('shift.pipelines')" :request="request('get', '/api/v1/overview')" flush>
    <ul v-on="listeners">
      <PipelineCard
        v-for="pipeline in pipelines"
        :key="pipeline.id"
        :pipeline="pipeline"
        :rates="rates?.get(pipeline.id)"
        :is-open="opened === pipeline.id"
        @toggle="opened = opened === pipeline.id ? '' : pipeline.id"
      />
    </ul>
    <p v-if="overview.total > pipelines.length" class="px-4 pb-3">
      <router-link to="/pipelines">{{
        t('shift.morePipelines', { count: overview.total - pipelines.length })
      }}</router-link>
    </p>
  </Panel>
</template>

<style scoped>
ul {
  list-style: none;
}
</style>
