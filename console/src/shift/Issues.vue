<!-- Health issues, each with its remedy and a link to the page that deals with it. -->
<script setup lang="ts">
import type { Shape } from '@/api/types';
import Badge from '@/frame/components/Badge.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { levelTones } from '@/frame/health';
import { t } from '@/frame/texts';
import { issueText, remedyText } from './sentences';

type Issue = Shape<'HealthIssue'>;
defineProps<{ issues: Issue[]; omitted: number }>();

function targetOf({ cause: { code, connector }, pipeline_id: id }: Issue): string | undefined {
  if (code === 'quota_limited' || code === 'quota_exhausted') return '/usage';
  if (!id) return undefined;
  if (code === 'dead_letters' || code === 'bad_records' || code === 'rows_rejected') return `/pipelines/${id}/letters`;
  return `/pipelines/${id}${connector ? '/connectors' : ''}`;
}

/** Stable while the counts change, so that a link keeps the keyboard focus. */
const keyOf = ({ pipeline_id, cause, stream, counter, event_type, message }: Issue) =>
  cause.code === 'metrics_unavailable'
    ? [pipeline_id, message].join()
    : [pipeline_id, cause.code, cause.connector, stream, counter, event_type].join();
</script>

<template>
  <Panel v-if="issues.length > 0" :title="t('shift.issues.title')" flush>
    <ul>
      <li v-for="issue in issues" :key="keyOf(issue)" :data-test="`issue-${issue.cause.code}`">
        <Badge :tone="levelTones[issue.level]" class="mr-2">{{ t(`frame.health.${issue.level}`) }}</Badge>
        <strong v-if="issue.pipeline">{{ `${issue.pipeline}: ` }}</strong>
        <router-link v-if="targetOf(issue)" :to="targetOf(issue)!"><Words v-bind="issueText(issue)" /></router-link>
        <Words v-else v-bind="issueText(issue)" />
        <p v-if="remedyText(issue)" class="muted">
          <Words :text="remedyText(issue)" />
        </p>
      </li>
      <li v-if="omitted > 0">{{ t('shift.issues.more', { count: omitted }) }}</li>
    </ul>
  </Panel>
</template>

<style scoped>
li {
  padding: 10px 16px;
  border-top: 1px solid var(--line);
  list-style: none;
  overflow-wrap: anywhere;
}
p {
  margin-top: 2px;
  font-size: 0.8125rem;
}
</style>
