<!-- The answer in a sentence, what would have matched, and what kept events from the rule. -->
<script setup lang="ts">
import { computed } from 'vue';
import { membersOf } from '@/api/json';
import type { Shape } from '@/api/types';
import Moment from '@/frame/components/Moment.vue';
import Words from '@/frame/components/Words.vue';
import { formatNumber } from '@/frame/numbers';
import { t } from '@/frame/texts';
import EventLine from './EventLine.vue';
import Remedy from './Remedy.vue';
import Sentence from './Sentence.vue';

const props = defineProps<{ matched: boolean; answer: Shape<'WhyNot'>; text: string }>();

const countsOf = (counts: unknown) => membersOf(counts) as [string, number][];
const fitting = computed(() => countsOf(props.answer.events));
const fittingText = computed(() =>
  t('why.fitting', {
    count: fitting.value.reduce((sum, [, count]) => sum + count, 0),
    types: fitting.value.map(([type, count]) => `${formatNumber(count)} \`${type}\``).join(', '),
  }),
);
const verdict = computed(() => {
  const { pattern, matches_seen } = props.answer;
  if (!pattern) return props.matched ? 'letThrough' : 'letNoneThrough';
  return props.matched ? 'matched' : matches_seen > 0 ? 'stopped' : 'notMatched';
});
</script>

<template>
  <div class="stack verdict">
    <div>
      <p class="sentence" role="status"><Words :text="t(`why.verdicts.${verdict}`, { rule: answer.rule })" /></p>
      <p><Words :text="fitting.length ? fittingText : t('why.noneFits')" /></p>
      <p v-if="answer.types_not_read.length">{{ t('why.notRead', { types: answer.types_not_read.join(', ') }) }}</p>
      <p v-for="[operator, count] in countsOf(answer.went_into)" :key="operator">
        {{ t('why.wentInto', { count }) }} <Words lang="en" :text="operator" />
      </p>
      <p v-for="note in [...answer.unknown_names, ...answer.notes]" :key="note"><Sentence :text="note" /></p>
    </div>
    <pre v-if="answer.pattern" class="block">{{ answer.pattern }}</pre>

    <section v-if="answer.nearest_miss" class="nearest" data-test="nearest">
      <h3>
        {{ t(answer.pattern ? 'why.nearestSteps' : 'why.nearest', { count: answer.nearest_miss.steps_matched }) }}
      </h3>
      <p class="mb-1"><Sentence :text="answer.nearest_miss.summary" /></p>
      <EventLine :event="answer.nearest_miss.event" :reasons="answer.nearest_miss.reasons" />
    </section>

    <section v-if="!matched && answer.changes.length" class="changes" data-test="changes">
      <h3>{{ t('why.wouldHave') }}</h3>
      <ol>
        <Remedy v-for="(change, index) in answer.changes" :key="index" :change="change" />
      </ol>
    </section>
    <p v-else-if="!matched && answer.changes_tried">{{ t('why.noChange', { count: answer.changes_tried }) }}</p>

    <section v-for="(stop, index) in answer.stops" :key="index">
      <h3><Words :text="t('why.stayed', { count: stop.events, operator: stop.operator, stream: stop.stream })" /></h3>
      <EventLine :event="stop.example" :reasons="stop.reasons" />
    </section>

    <section v-if="answer.matches.length">
      <h3>{{ t('why.matches', { count: answer.matches_seen }) }}</h3>
      <div v-for="match in answer.matches" :key="match.id" class="mb-1">
        <Moment :time="match.timestamp" class="muted mr-2" />
        <Words v-if="match.stopped_by" :text="t('why.stoppedBy', { operator: match.stopped_by.operator })" />
        <template v-else>{{ t(match.came_out ? 'why.cameOut' : 'why.wentOn') }}</template>
        <EventLine :reasons="match.stopped_by?.reasons" />
      </div>
      <p v-if="answer.matches_seen > answer.matches.length" class="muted">
        {{ t('why.andMore', { count: answer.matches_seen - answer.matches.length }) }}
      </p>
    </section>

    <section v-if="answer.not_opened.length && !answer.runs.length && !answer.matches.length" class="stack">
      <h3>{{ t('why.notOpened', { count: answer.not_opened_count }) }}</h3>
      <EventLine
        v-for="{ event, reasons } in answer.not_opened"
        :key="event.position"
        :event="event"
        :reasons="reasons"
      />
    </section>

    <details>
      <summary class="muted">{{ t('why.asText') }}</summary>
      <pre class="block mt-2" lang="en">{{ text }}</pre>
    </details>
  </div>
</template>

<style scoped>
.verdict {
  overflow-wrap: anywhere;
}
.sentence {
  margin-bottom: 4px;
  font-size: 1.15rem;
  font-weight: 600;
}
h3 {
  margin-bottom: 4px;
  font-size: inherit;
  font-weight: 600;
}
.nearest {
  padding: 4px 14px;
  border-left: 3px solid rgb(var(--v-theme-warning));
}
.changes {
  padding: 10px 14px;
  border-left: 3px solid rgb(var(--v-theme-success));
  border-radius: 4px;
  background: rgba(var(--v-theme-success), 0.08);
}
ol {
  padding-left: 22px;
}
pre {
  white-space: pre-wrap;
}
summary {
  cursor: pointer;
}
</style>
