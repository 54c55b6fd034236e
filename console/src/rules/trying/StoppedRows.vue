<!-- For a trial without results: the rows that each operator passed, and why the last ones stopped. -->
<script setup lang="ts">
import { computed, ref, useId } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import Trouble from '@/frame/components/Trouble.vue';
import Words from '@/frame/components/Words.vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import type { Sample } from './sample';
import type { Run } from './trial';
import { useUploads, withUploads } from './uploads';

const props = defineProps<{ run: Run; source: string; sample: Sample }>();
const uploads = useUploads();
const titleId = useId();

// A table stores its rows, so it passes none on.
const isTable = ({ text }: Run['operators'][number]) => /(^|\) \.)key\(/.test(text);
// `Name#1` is a part of the stream Name.
const reached = computed(() =>
  props.run.operators
    .filter((each) => each.rows_in > 0 && !isTable(each))
    // The rows of a pattern or a join are the sum of its inputs, which can contain the same event.
    .map((each) => ({ ...each, stream: each.stream.split('#')[0], combines: /^(match\w*|\w*join)\(/.test(each.text) })),
);
const stop = computed(() => reached.value.find(({ rows_out }) => rows_out === 0));
const hasCopies = computed(() =>
  reached.value.some(({ combines, rows_in }) => !combines && rows_in > props.run.events),
);
const verdict = computed(() => {
  const { events, streams, event_types } = props.run;
  if (events === 0) return t('rules.stopped.noEvents');
  if (stop.value?.combines) return t('rules.stopped.noMatch', { stream: stop.value.stream });
  if (stop.value) return t('rules.stopped.at', { count: stop.value.rows_in, stream: stop.value.stream });
  const starved = streams.find(({ rows_in }) => rows_in === 0);
  if (!starved) return t('rules.stopped.noOutput');
  const types = event_types.slice(0, 10).join('`, `') + (event_types.length > 10 ? '`, `…' : '');
  return t('rules.stopped.unread', { stream: starved.name, types });
});
const share = (rows: number) => `${Math.min((100 * rows) / props.run.events, 100)}%`;

// The search takes many passes, during which the tenant's next trial has to wait.
const isExplained = ref(props.run.events <= 5000);
const why = useAnswer(() =>
  stop.value && isExplained.value
    ? request(
        'post',
        '/api/v1/sandbox/whynot',
        withUploads(uploads(), { source: props.source, ...props.sample, rule: stop.value.stream }),
      )
    : null,
);
</script>

<template>
  <section class="stack stopped" :aria-labelledby="titleId">
    <h3 :id="titleId">{{ t('rules.stopped.title') }}</h3>
    <slot />
    <p><Words :text="verdict" /></p>
    <ol v-if="run.events">
      <li>
        <span>{{ t('rules.stopped.input') }}</span>
        <span class="number">{{ formatNumber(run.events) }}</span>
        <span class="bar"><span /></span>
      </li>
      <li
        v-for="({ stream, text, rows_in, rows_out, combines }, index) in reached"
        :key="index"
        :class="{ 'text-error': !rows_out }"
      >
        <code>{{ stream }} .{{ text }}</code>
        <span v-if="combines" class="number">{{ t('rules.stopped.matches', { count: rows_out }) }}</span>
        <span v-else class="number">{{ t('rules.stopped.passed', { passed: rows_out, rows: rows_in }) }}</span>
        <span class="bar"><span v-if="rows_out" :style="{ width: share(rows_out) }" /></span>
      </li>
    </ol>
    <p v-if="hasCopies" class="muted">{{ t('rules.stopped.copies') }}</p>
    <div v-if="stop && !isExplained">
      <v-btn variant="tonal" size="small" @click="isExplained = true">{{ t('rules.stopped.explain') }}</v-btn>
    </div>
    <p v-else-if="why.loading" class="muted">{{ t('rules.stopped.searching') }}</p>
    <Trouble v-else-if="why.error" :error="why.error" :retry="why.reload" />
    <div v-else-if="why.data">
      <p v-for="name in why.data.answer.unknown_names" :key="name"><Words lang="en" :text="name" /></p>
      <p v-if="why.data.answer.nearest_miss">
        {{ t('rules.stopped.nearest') }} <Words lang="en" :text="why.data.answer.nearest_miss.summary" />
      </p>
      <p v-for="(reason, index) in why.data.answer.nearest_miss?.reasons ?? []" :key="index" lang="en">
        <code>{{ reason.condition }}</code> {{ reason.found && `(${reason.found})` }}
      </p>
      <details class="mt-1">
        <summary class="muted cursor-pointer">{{ t('rules.stopped.analysis') }}</summary>
        <pre class="block mt-2" lang="en" tabindex="0">{{ why.data.text }}</pre>
      </details>
    </div>
  </section>
</template>

<style scoped>
.stopped {
  gap: 10px;
  padding: 14px 16px;
  border-left: 3px solid rgb(var(--v-theme-warning));
  border-radius: 4px;
  background: rgba(var(--v-theme-warning), 0.06);
  overflow-wrap: anywhere;
}
h3 {
  font-size: 1rem;
  font-weight: 600;
}
li {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  align-items: end;
  gap: 3px 16px;
  max-width: 900px;
  margin-bottom: 8px;
}
.bar {
  grid-column: 1 / -1;
  height: 8px;
  overflow: hidden;
  border-radius: 4px;
  background: var(--line);
}
.bar span {
  display: block;
  min-width: 4px;
  height: 100%;
  background: rgb(var(--v-theme-primary));
}
</style>
