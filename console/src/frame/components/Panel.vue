<!--
  A part of a page, which can show itself as a command. With `asked` it also tells that the answer is on its way or
  has failed, and shows its content only once there is one.
-->
<script setup lang="ts">
import { mdiConsoleLine } from '@mdi/js';
import { computed, ref, useId } from 'vue';
import type { Asked } from '@/api/answer';
import type { ApiRequest } from '@/api/client';
import { t } from '../texts';
import Command from './Command.vue';
import Trouble from './Trouble.vue';

const props = defineProps<{
  title: string;
  asked?: Asked<unknown>;
  request?: ApiRequest | ApiRequest[];
  /** The content reaches the edges, as tables do. */
  flush?: boolean;
}>();
const titleId = useId();
const showsCommand = ref(false);
const command = computed(() => props.request ?? props.asked?.request);
const isWaiting = computed(() => props.asked?.request !== undefined && props.asked.data === undefined);
</script>

<template>
  <section class="panel" :aria-labelledby="titleId">
    <header class="row">
      <h2 :id="titleId">{{ title }}</h2>
      <slot name="actions" />
      <v-btn
        v-if="command"
        :icon="mdiConsoleLine"
        :variant="showsCommand ? 'tonal' : 'text'"
        size="small"
        density="comfortable"
        :title="t('frame.asCommand')"
        :aria-label="t('frame.asCommand')"
        :aria-expanded="showsCommand"
        @click="showsCommand = !showsCommand"
      />
    </header>
    <Command v-if="command && showsCommand" :request="command" class="part" />
    <div v-if="asked?.error" class="part"><Trouble :error="asked.error" :retry="asked.reload" /></div>
    <p v-else-if="isWaiting" class="part muted" role="status">{{ t('frame.loading') }}</p>
    <div v-if="!isWaiting" :class="{ part: !flush }"><slot /></div>
  </section>
</template>

<style scoped>
.panel {
  min-width: 0;
  overflow: clip;
  border: 1px solid var(--line);
  border-radius: 10px;
  background: rgb(var(--v-theme-surface));
}
header {
  min-height: 52px;
  padding: 8px 10px 8px 16px;
}
h2 {
  flex: 1 1 auto;
  max-width: calc(100% - 44px); /* the button of the command stays beside a long title */
  font-size: 1rem;
  font-weight: 600;
  overflow-wrap: anywhere;
}
.part {
  padding: 0 16px 16px;
}
</style>
