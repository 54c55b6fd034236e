<!-- The coordinators of a cluster that has several: who leads, and how each one and its engines are. -->
<script setup lang="ts">
import { computed } from 'vue';
import type { Answer } from '@/api/types';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Badge, { type Tone } from '@/frame/components/Badge.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { t } from '@/frame/texts';

type Coordinators = NonNullable<Answer<'get', '/api/v1/cluster/status'>['coordinators']>;

const tones: Record<string, Tone> = { leader: 'success', follower: 'secondary', unknown: 'error' };

const props = defineProps<{ coordinators: Coordinators; wanted: number }>();
type Row = Coordinators[number];
const columns = computed((): Column<Row>[] => [
  { name: 'name', title: t('cluster.coordinators.name') },
  { name: 'role', title: t('cluster.coordinators.role') },
  {
    name: 'engines',
    title: t('cluster.coordinators.engines'),
    value: (row) => row.trouble ?? t('cluster.coordinators.noTrouble'),
  },
  { name: 'release', title: t('cluster.coordinators.release'), value: (row) => row.version },
]);
const exported = computed((): Column<Row>[] => [{ name: 'url', title: t('controls.export.columns.address') }]);
const count = computed(() => Math.max(props.wanted, props.coordinators.length));
const fine = computed(() => props.coordinators.filter(({ trouble }) => !trouble).length);
const isMixed = computed(() => new Set(props.coordinators.map(({ version }) => version)).size > 1);
</script>

<template>
  <Panel :title="t('cluster.coordinators.title')" flush>
    <div class="px-4 pb-3">
      <p :class="{ 'text-warning': fine < count }">{{ t('cluster.coordinators.fine', { fine, count }) }}</p>
      <p v-if="isMixed" class="muted"><Words :text="t('cluster.coordinators.mixed')" /></p>
    </div>
    <DataTable
      name="coordinators"
      :columns="columns"
      :details="exported"
      :rows="coordinators"
      :key-of="(row) => row.url"
    >
      <template #name="{ row }">
        {{ row.name }}
        <div class="muted">{{ row.url }}</div>
      </template>
      <template #role="{ row }">
        <Badge :tone="tones[row.role] ?? 'info'">{{ t(`cluster.coordinators.roles.${row.role}`) }}</Badge>
      </template>
      <template #engines="{ row }">
        <span v-if="row.trouble" class="text-error"><Words lang="en" :text="row.trouble" /></span>
        <template v-else>{{ t('cluster.coordinators.noTrouble') }}</template>
      </template>
      <template #release="{ row }">{{ row.version }}</template>
    </DataTable>
  </Panel>
</template>
