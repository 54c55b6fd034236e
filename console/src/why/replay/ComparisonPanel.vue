<!-- What the program in the editor gains and loses against the one that ran. -->
<script setup lang="ts">
import { computed } from 'vue';
import Badge from '@/frame/components/Badge.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import OutputList from '@/rules/trying/OutputList.vue';
import type { Run } from '@/rules/trying/trial';
import { compare } from './comparison';

const props = defineProps<{ before: Run; after: Run }>();
const compared = computed(() => compare(props.before, props.after));
const parts = [
  { name: 'gained', tone: 'success' },
  { name: 'lost', tone: 'error' },
] as const;
</script>

<template>
  <Panel :title="t('why.replay.difference')">
    <div class="stack">
      <p role="status" class="font-weight-medium">
        {{
          t('why.replay.compared', { gained: compared.gained.length, lost: compared.lost.length, same: compared.same })
        }}
        <template v-if="compared.until !== undefined">
          {{ t('why.replay.comparedUntil', { time: formatTime(compared.until) }) }}
        </template>
      </p>
      <template v-for="{ name, tone } in parts" :key="name">
        <section v-if="compared[name].length" :data-test="name">
          <h3 class="mb-2">
            <Badge :tone="tone">{{ t(`why.replay.${name}`) }}</Badge>
          </h3>
          <OutputList :outputs="compared[name]" />
        </section>
      </template>
    </div>
  </Panel>
</template>
