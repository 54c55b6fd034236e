<!-- The unresolved alerts, one row per rule. -->
<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { asApiError, request, send, type ApiError } from '@/api/client';
import ExportButton from '@/controls/ExportButton.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { ruleTitle } from '@/frame/rule-title';
import { t } from '@/frame/texts';
import Actions from './Actions.vue';
import { severities, type AlertRule } from './alert';
import ChangeDialog from './ChangeDialog.vue';
import { reportChange, ruleChange, type Action, type Change } from './changes';
import Counts from './Counts.vue';
import { columnsOf } from './exports';
import { followAlerts } from './revision';
import Severity from './Severity.vue';
import SilenceDialog from './SilenceDialog.vue';

const props = defineProps<{ pipeline: string; rule: string }>();
const emit = defineEmits<{ changed: [] }>();
const asked = useAnswer(() => request('get', '/api/v1/alert-rules'));
followAlerts(asked);

// The order ignores the state, so that acknowledging moves no row.
const rules = computed(() =>
  (asked.data?.rules ?? [])
    .filter((each) => each.state !== 'resolved')
    .filter(
      (each) => ['', each.pipeline_id, each.pipeline].includes(props.pipeline) && ['', each.rule].includes(props.rule),
    )
    .sort(
      (a, b) =>
        severities.indexOf(a.severity) - severities.indexOf(b.severity) ||
        a.rule.localeCompare(b.rule) ||
        a.pipeline_id.localeCompare(b.pipeline_id),
    ),
);
const idOf = (rule: AlertRule) => `${rule.pipeline_id} ${rule.rule}`;
const settleMs = 1500;
let movedAt = -Infinity;
watch(rules, (now, before) => {
  if (before.some((each, index) => now[index] && idOf(now[index]) !== idOf(each))) movedAt = performance.now();
});
const shown = ref(10);
const change = shallowRef<Change>();
const toSilence = shallowRef<AlertRule>();
const error = shallowRef<ApiError>();

function reload(): void {
  void asked.reload();
  emit('changed');
}

/** Acknowledging needs no confirmation, unless rows have just moved and the tap may be meant for another rule. */
async function act(action: Action, rule: AlertRule): Promise<void> {
  const wanted = ruleChange(action, rule, asked.data?.newest ?? undefined);
  error.value = undefined;
  if (action === 'resolve' || performance.now() - movedAt < settleMs) {
    change.value = wanted;
    return;
  }
  try {
    reportChange(action, (await send(wanted.request())).changed);
    reload();
  } catch (thrown) {
    error.value = asApiError(thrown);
  }
}
</script>

<template>
  <Panel :title="t('alerts.rules.title')" :asked="asked" flush>
    <Trouble v-if="error" :error="error" class="mx-4 mb-4" />
    <ul>
      <li v-for="each in rules.slice(0, shown)" :key="idOf(each)" class="row" data-test="alert-rule">
        <div class="about">
          <router-link
            class="font-weight-medium mr-2"
            :to="{ path: '/alerts/groups', query: { pipeline: each.pipeline_id, rule: each.rule } }"
            >{{ ruleTitle(each) }}</router-link
          >
          <Severity :severity="each.severity" />
          <p class="muted"><Counts :counts="each" /> · {{ each.pipeline }}</p>
        </div>
        <Actions :subject="ruleTitle(each)" :state="each.state" @act="act($event, each)" @silence="toSilence = each" />
      </li>
    </ul>
    <div v-if="rules.length" class="row justify-end px-2 pb-1">
      <v-btn v-if="rules.length > shown" variant="text" size="small" @click="shown += 100">
        {{ t('alerts.rules.more', { count: rules.length - shown }) }}
      </v-btn>
      <ExportButton
        name="alert-rules"
        :columns="columnsOf('pipeline', 'rule', 'severity', 'open', 'acknowledged', 'resolved')"
        :rows="rules"
      />
    </div>
    <p v-else class="muted px-4 pb-4">{{ t('alerts.rules.none') }}</p>
    <ChangeDialog v-if="change" :change="change" @done="reload" @close="change = undefined" />
    <SilenceDialog v-if="toSilence" :about="toSilence" @close="toSilence = undefined" />
  </Panel>
</template>

<style scoped>
li {
  padding: 10px 16px;
  border-top: 1px solid var(--line);
}
.about {
  flex: 1 1 240px;
  overflow-wrap: anywhere;
}
</style>
