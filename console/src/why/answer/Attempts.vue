<!-- The runs of the pattern that came nearest to a match, step by step: what held, what failed, and how each ended. -->
<script setup lang="ts">
import { computed } from 'vue';
import { membersOf } from '@/api/json';
import type { Shape } from '@/api/types';
import Badge from '@/frame/components/Badge.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';
import { formatTime } from '@/frame/time';
import EventLine from './EventLine.vue';

type Run = Shape<'WhyNot'>['runs'][number];

const props = defineProps<{ answer: Shape<'WhyNot'> }>();
const takenShownMax = 5;

/** The API names the outcomes of other partial matches by these phrases. */
const outcomes: Record<string, string> = {
  matched: 'completed',
  'ran out of time': 'expired',
  'were ended by an event of a NOT': 'cancelled',
  'were ended by an event that they did not take': 'broken',
  'gave way to a later first event': 'replaced',
  'were dropped when another one matched': 'superseded',
  'were given up to make room': 'evicted',
  'were open when the input ended': 'open',
  'had no valid time limit': 'invalid_time_limit',
  'began while many others were open, and were not looked at': 'unexamined',
};
const others = computed(() =>
  membersOf(props.answer.other_runs)
    .map(([phrase, count]) => t(`why.outcomes.${outcomes[phrase]}`, { count: Number(count) }))
    .join('; '),
);

function stepsOf(run: Run) {
  return props.answer.steps.map((text, index) => {
    const taken = run.events.filter(({ step }) => step === index);
    const refusals = run.refusals.filter(({ step }) => step === index);
    const isAwaited = refusals.length > 0 || run.waited_for.some((words) => words.includes(text));
    return { text, taken, refusals, state: taken.length ? 'held' : isAwaited ? 'awaited' : 'other' } as const;
  });
}
</script>

<template>
  <Panel
    v-for="(run, index) in answer.runs"
    :key="index"
    :title="t('why.attempt', { number: index + 1, count: answer.runs_seen })"
  >
    <div class="stack attempt">
      <ol>
        <li v-for="(step, number) in stepsOf(run)" :key="number" :class="step.state" class="stack">
          <div class="row" :data-test="step.state">
            <Badge v-if="step.state !== 'other'" :tone="step.state === 'held' ? 'success' : 'warning'">
              {{ t(`why.${step.state}`) }}
            </Badge>
            <code>{{ step.text }}</code>
          </div>
          <EventLine v-for="event in step.taken.slice(0, takenShownMax)" :key="event.position" :event="event" />
          <p v-if="step.taken.length > takenShownMax" class="muted">{{ t('why.andFurther') }}</p>
          <p v-if="step.refusals.length" class="muted">{{ t('why.notTaken') }}</p>
          <EventLine
            v-for="{ event, reasons } in step.refusals"
            :key="event.position"
            :event="event"
            :reasons="reasons"
          />
        </li>
      </ol>
      <p v-if="run.refused > run.refusals.length" class="muted">
        {{ t('why.moreRefused', { count: run.refused - run.refusals.length }) }}
      </p>
      <div>
        <p class="font-weight-medium">
          {{ t(`why.ends.${run.end}`) }}
          <template v-if="run.deadline">{{ t('why.deadline', { time: formatTime(run.deadline) }) }}</template>
        </p>
        <EventLine :event="run.ended_by" />
      </div>
    </div>
  </Panel>
  <p v-if="answer.runs.length && others" class="muted" data-test="others">{{ t('why.otherAttempts') }} {{ others }}.</p>
</template>

<style scoped>
.attempt {
  gap: 8px;
}
li {
  gap: 6px;
  margin-bottom: 8px;
  padding: 4px 0 4px 14px;
  border-left: 3px solid var(--line);
}
.held {
  border-color: rgb(var(--v-theme-success));
}
.awaited {
  border-color: rgb(var(--v-theme-warning));
}
</style>
