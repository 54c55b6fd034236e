<script setup lang="ts">
import { computed } from 'vue';
import type { PipelineOverview, Shape } from '@/api/types';
import { formatBytes } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { formatRate } from '../rates';

const props = defineProps<{
  node: Shape<'TopologyNode'>;
  reads: string[];
  details: PipelineOverview;
  /** Of what comes in. */
  rate: number | undefined;
}>();

interface Facts {
  lines: string[];
  /** Why something waits here. */
  wait?: string;
}

function factsOfSink(): Facts {
  const uses = props.details.sinks.filter(({ connector }) => connector === props.node.name);
  const sum = (name: 'rows_sent' | 'rows_refused' | 'rows_waiting') => uses.reduce((all, use) => all + use[name], 0);
  const lines = [t('pipelines.graph.sent', { sent: sum('rows_sent'), refused: sum('rows_refused') })];
  const waiting = t('pipelines.graph.rowsWait', { count: sum('rows_waiting') });
  if (uses.some(({ state }) => state === 'waiting')) return { lines, wait: waiting };
  return { lines: sum('rows_waiting') > 0 ? [...lines, waiting] : lines };
}

function factsOfStream(): Facts {
  const stream = props.details.streams.find(({ name }) => name === props.node.name);
  if (!stream) return { lines: [] };
  const lines = [t('pipelines.graph.rows', { rate: formatRate(props.rate), in: stream.rows_in, out: stream.rows_out })];
  if (stream.state_rows > 0 || stream.state_keys > 0) {
    const count = Math.max(stream.state_rows, stream.state_keys);
    const kind = stream.state_rows >= stream.state_keys ? 'keepsRows' : 'keepsKeys';
    lines.push(t(`pipelines.graph.${kind}`, { count, bytes: formatBytes(stream.state_bytes) }));
  }
  return { lines, wait: stream.held_back_by ? t('pipelines.graph.heldBack', { by: stream.held_back_by }) : undefined };
}

const facts = computed((): Facts => {
  if (props.node.node_type === 'Source') return { lines: [] };
  return props.node.node_type === 'Sink' ? factsOfSink() : factsOfStream();
});
</script>

<template>
  <div class="node" :class="[node.node_type, { waits: facts.wait }]" :data-test="`node-${node.name}`">
    <div class="name">
      <strong :title="node.name">{{ node.name }}</strong>
      <span class="muted">{{ t(`pipelines.graph.kinds.${node.node_type}`) }}</span>
    </div>
    <span v-if="reads.length" class="d-sr-only">{{ t('pipelines.graph.reads', { names: reads.join(', ') }) }}</span>
    <p v-if="node.operation_summary" class="mono muted" :title="node.operation_summary">{{ node.operation_summary }}</p>
    <p v-for="line in facts.lines" :key="line" :title="line">{{ line }}</p>
    <p v-if="facts.wait" class="text-warning font-weight-bold" :title="facts.wait">{{ facts.wait }}</p>
  </div>
</template>

<style scoped>
.node {
  display: flex;
  flex-direction: column;
  justify-content: center;
  padding: 4px 12px;
  border: 1px solid rgba(var(--v-theme-on-surface), 0.3);
  border-radius: 8px;
  background: rgb(var(--v-theme-surface));
  font-size: 0.78rem;
  font-variant-numeric: tabular-nums;
  line-height: 1.45;
}
.Source,
.Sink {
  border-color: transparent;
  background: rgb(var(--v-theme-surface-light));
}
.waits {
  border-color: rgb(var(--v-theme-warning));
}
.name {
  display: flex;
  align-items: baseline;
  justify-content: space-between;
  gap: 8px;
  white-space: nowrap;
}
.Source .name {
  flex-direction: column;
  align-items: stretch;
  gap: 0;
}
strong {
  font-size: 0.9375rem;
}
strong,
p {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
</style>
