<!-- The model is the stream at whose edges the reader looks. -->
<script setup lang="ts">
import { mdiEyeOutline } from '@mdi/js';
import { computed, ref, useId } from 'vue';
import type { PipelineOverview } from '@/api/types';
import { t } from '@/frame/texts';
import { formatRate } from '../rates';
import { connected, type Topology } from './connected';
import { excerpt, isStream, streamsMax } from './excerpt';
import GraphNode from './GraphNode.vue';
import { layOut, stemWidth } from './layout';

const props = defineProps<{ topology: Topology; details: PipelineOverview; rates: Map<string, number> }>();
const chosen = defineModel<string>({ required: true });
const arrow = useId();

const search = ref('');
const isLarge = computed(() => props.topology.nodes.filter(isStream).length > streamsMax);
const drawn = computed(() => (isLarge.value ? excerpt(props.topology, search.value) : props.topology));
const graph = computed(() => connected(drawn.value, props.details));
const byId = computed(() => new Map(graph.value.nodes.map((node) => [node.id, node])));
const layout = computed(() =>
  layOut([...byId.value.keys()], graph.value.edges, (id) => byId.value.get(id)!.node_type === 'Source'),
);
const nodes = computed(() =>
  [...layout.value.places].map(([id, place]) => {
    const node = byId.value.get(id)!;
    const reads = graph.value.edges.filter(({ to }) => to === id).map(({ from }) => byId.value.get(from)!.name);
    return { node, reads, isStream: isStream(node), ...place };
  }),
);
const edges = computed(() =>
  graph.value.edges.map(({ from, to }, index) => {
    const [start, end] = [byId.value.get(from)!, byId.value.get(to)!];
    const isHeld =
      end.node_type === 'Sink'
        ? props.details.sinks.some(({ connector, state }) => connector === end.name && state === 'waiting')
        : props.details.streams.some(({ name, held_back_by }) => name === end.name && held_back_by === start.name);
    return { path: layout.value.paths[index], class: { held: isHeld, chosen: start.name === chosen.value } };
  }),
);
</script>

<template>
  <p class="muted px-4">
    {{ t('pipelines.graph.lead') }}
    <template v-if="details.pagination.has_more">
      {{ t('pipelines.graph.cut', { shown: details.streams.length, total: details.pagination.total }) }}
    </template>
  </p>
  <v-text-field
    v-if="isLarge"
    v-model="search"
    class="mx-4 mt-3"
    :label="t('pipelines.graph.search', { limit: streamsMax })"
    spellcheck="false"
    autocapitalize="off"
  />
  <div class="scroller" tabindex="0" role="group" :aria-label="t('pipelines.graph.title')">
    <div class="graph" :style="{ width: `${layout.width}px`, height: `${layout.height}px` }">
      <svg :width="layout.width" :height="layout.height" aria-hidden="true">
        <marker
          :id="arrow"
          viewBox="0 0 8 8"
          refX="2"
          refY="4"
          markerWidth="8"
          markerHeight="8"
          markerUnits="userSpaceOnUse"
        >
          <polygon points="0,0 8,4 0,8" />
        </marker>
        <path
          v-for="(edge, index) in edges"
          :key="index"
          :d="edge.path"
          :class="edge.class"
          :marker-end="`url(#${arrow})`"
        />
        <template v-for="{ node, isStream, x, y, width, height } in nodes" :key="node.id">
          <path v-if="isStream" :d="`M${x + width} ${y + height / 2}h${stemWidth / 2}`" />
        </template>
      </svg>
      <template v-for="{ node, reads, isStream, x, y, width, height } in nodes" :key="node.id">
        <GraphNode
          :node="node"
          :reads="reads"
          :details="details"
          :rate="rates.get(`in ${node.name}`)"
          :style="{ left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` }"
        />
        <button
          v-if="isStream"
          type="button"
          :style="{ left: `${x + width + stemWidth / 2 + 4}px`, top: `${y + height / 2}px` }"
          :aria-pressed="chosen === node.name"
          :title="t('pipelines.graph.look', { stream: node.name })"
          @click="chosen = chosen === node.name ? '' : node.name"
        >
          <v-icon :icon="mdiEyeOutline" size="14" />
          <span class="d-sr-only">{{ t('pipelines.graph.look', { stream: node.name }) }}</span>
          {{ formatRate(rates.get(`out ${node.name}`)) }}
        </button>
      </template>
    </div>
  </div>
</template>

<style scoped>
.scroller {
  max-height: 640px;
  padding: 16px;
  overflow: auto;
  outline-offset: -2px;
}
.graph {
  position: relative;
}
.graph > * {
  position: absolute;
}
path {
  fill: none;
  stroke: rgb(var(--v-theme-secondary));
  stroke-width: 1.25;
}
polygon {
  fill: rgb(var(--v-theme-secondary));
}
path.chosen {
  stroke: rgb(var(--v-theme-primary));
  stroke-width: 2.5;
}
path.held {
  stroke: rgb(var(--v-theme-warning));
  stroke-dasharray: 5 4;
  stroke-width: 2;
}
button {
  padding: 3px 9px;
  transform: translate(-50%, -50%);
  border: 1px solid rgb(var(--v-theme-primary));
  border-radius: 13px;
  background: rgb(var(--v-theme-surface));
  color: rgb(var(--v-theme-primary));
  font-size: 0.78rem;
  font-variant-numeric: tabular-nums;
  white-space: nowrap;
}
button[aria-pressed='true'] {
  background: rgb(var(--v-theme-primary));
  color: rgb(var(--v-theme-on-primary));
}
</style>
