<!-- Says so where the version that is run is not the one that was asked for, or did not run all of the time. -->
<script setup lang="ts">
import { computed } from 'vue';
import { t } from '@/frame/texts';
import type { Version } from '@/rules/pipelines';

const props = defineProps<{
  versions: Version[];
  used: Version;
  wanted: string;
  first?: string | null;
  last?: string | null;
}>();

const text = computed(() => {
  const { versions, used, wanted, first, last } = props;
  if (wanted) return Number(wanted) === used.version ? '' : t('why.notKept', { version: used.version });
  const cameAfter = (time: string) => (each: Version) => Date.parse(each.created_at) > Date.parse(time);
  if (!first || !last) return '';
  if (used.version > 1 && cameAfter(first)(used)) return t('why.notKept', { version: used.version });
  if (versions.length > 1 && cameAfter(first)(used)) return t('why.olderThanPipeline');
  const next = versions.find(({ version }) => version === used.version + 1);
  return next && !cameAfter(last)(next) ? t('why.changedMeanwhile', { version: next.version }) : '';
});
</script>

<template>
  <p v-if="text" class="font-weight-medium">{{ text }}</p>
</template>
