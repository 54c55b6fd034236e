<!-- Requests as commands for a terminal. -->
<script setup lang="ts">
import { computed } from 'vue';
import type { ApiRequest } from '@/api/client';
import { curlOf } from '@/api/curl';
import { useSession } from '../session';
import CopyButton from './CopyButton.vue';

const props = defineProps<{ request: ApiRequest | ApiRequest[] }>();
const session = useSession();
const text = computed(() =>
  [props.request]
    .flat()
    .map((each) => curlOf(each, session.kind !== 'open'))
    .join('\n'),
);
</script>

<template>
  <div class="command">
    <pre class="block" tabindex="0" data-test="command">{{ text }}</pre>
    <CopyButton :text="text" size="small" />
  </div>
</template>

<style scoped>
.command {
  display: grid;
  justify-items: end;
  gap: 8px;
}
pre {
  justify-self: stretch;
  max-height: 240px;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
</style>
