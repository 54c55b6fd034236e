<!-- What a program gains, loses and changes against an earlier one, over the same events. -->
<script setup lang="ts">
import Badge from '@/frame/components/Badge.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';
import { comparisonInWords, comparisonOf } from './comparison';
import DifferingAlert from './DifferingAlert.vue';
import type { Sample } from './sample';
import { useTrial, withoutBulk } from './trial';
import { useUploads } from './uploads';

const props = defineProps<{ title: string; earlier: string; source: string; sample: Sample }>();
const uploads = useUploads();
const listedMax = 50;
const compared = useTrial(() => comparisonOf(props.earlier, props.source, props.sample, uploads(), listedMax));
const parts = [
  { name: 'gained', count: 'gained_count', tone: 'success' },
  { name: 'lost', count: 'lost_count', tone: 'error' },
  { name: 'changed', count: 'changed_count', tone: 'warning' },
] as const;
</script>

<template>
  <Panel :title="title" :asked="compared" :request="withoutBulk(compared.request)" :aria-busy="compared.loading">
    <div v-if="compared.data" class="stack">
      <p role="status" class="font-weight-medium">{{ comparisonInWords(compared.data) }}</p>
      <template v-for="{ name, count, tone } in parts" :key="name">
        <section v-if="compared.data[name].length" :data-test="name">
          <h3 class="mb-2">
            <Badge :tone="tone">{{ t(`rules.comparison.${name}`) }}</Badge>
          </h3>
          <ul>
            <DifferingAlert v-for="(alert, index) in compared.data[name]" :key="index" :alert="alert" />
          </ul>
          <p v-if="compared.data[count] > listedMax" class="muted">
            {{ t('rules.comparison.listed', { count: listedMax }) }}
          </p>
        </section>
      </template>
      <p v-for="note in compared.data.notes" :key="note" class="muted" lang="en">{{ note }}</p>
    </div>
  </Panel>
</template>
