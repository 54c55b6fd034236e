<!-- What would become of each stream's state if a text took over from the version that runs. -->
<script setup lang="ts">
import { computed, watch } from 'vue';
import { request } from '@/api/client';
import Badge from '@/frame/components/Badge.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';
import type { Version } from '../pipelines';
import { useTrial } from '../trying/trial';
import { useUploads, withUploads } from '../trying/uploads';

const props = defineProps<{ pipeline: string; running: Version; source: string; title: string }>();
const uploads = useUploads();
const plan = useTrial(() =>
  request('post', '/api/v1/pipelines/{id}/plan', {
    path: { id: props.pipeline },
    body: withUploads(uploads(), { source: props.source }).body,
  }),
);
watch(() => props.running.version, plan.reload);
const listedMax = 50;
const all = computed(() => plan.data?.changes ?? []);
const listed = computed(() =>
  all.value.length > listedMax ? all.value.filter(({ state }) => state !== 'unchanged') : all.value,
);
const tones = {
  unchanged: 'secondary',
  goes_on: 'success',
  begins_anew: 'warning',
  new: 'info',
  gone: 'error',
} as const;
</script>

<template>
  <Panel :title="title" :asked="plan" :aria-busy="plan.loading">
    <div class="stack">
      <ul>
        <li v-for="{ stream, state, reasons } in listed" :key="stream" data-test="fate">
          <div class="row">
            <strong>{{ stream }}</strong>
            <Badge :tone="tones[state]">{{ t(`rules.plan.fates.${state}`) }}</Badge>
          </div>
          <p v-for="reason in reasons" :key="reason" class="muted"><Words lang="en" :text="reason" /></p>
        </li>
      </ul>
      <p v-if="listed.length < all.length" class="muted">
        {{ t('rules.versions.unchanged', { count: all.length - listed.length }) }}
      </p>
      <slot />
    </div>
  </Panel>
</template>

<style scoped>
li {
  display: block;
  padding: 8px 0;
  border-top: 1px solid var(--line);
  overflow-wrap: anywhere;
}
</style>
