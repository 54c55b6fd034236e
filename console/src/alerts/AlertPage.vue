<script setup lang="ts">
import { mdiBellOffOutline, mdiDatabaseSearchOutline, mdiHelpCircleOutline, mdiReplay } from '@mdi/js';
import { computed, nextTick, watch } from 'vue';
import { useRoute, useRouter } from 'vue-router';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useQuery } from '@/frame/address';
import CopyButton from '@/frame/components/CopyButton.vue';
import Empty from '@/frame/components/Empty.vue';
import Moment from '@/frame/components/Moment.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import { ruleTitle } from '@/frame/rule-title';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { rowOf } from './alert';
import EventItem from './EventItem.vue';
import History from './History.vue';
import { courseOf, takenEvents } from './lanes';
import { replayOf, whyNotOf } from './onward';
import Outcome from './Outcome.vue';
import { followAlerts } from './revision';
import Severity from './Severity.vue';
import State from './State.vue';
import Steps from './Steps.vue';
import Timeline from './Timeline.vue';
import ValuesPanel from './ValuesPanel.vue';

const props = defineProps<{ id: string }>();
const route = useRoute();
const router = useRouter();
const session = useSession();

const asked = useAnswer(() => request('get', '/api/v1/alerts/{id}', { path: { id: props.id } }));
followAlerts(asked);
const link = computed(() => location.origin + router.resolve(route.fullPath).href);

const details = computed(() => asked.data);
const course = computed(() => (details.value?.match ? courseOf(details.value, details.value.match) : undefined));
const title = computed(() =>
  details.value?.alert.message
    ? rowOf(details.value.alert).text
    : details.value
      ? ruleTitle(details.value.alert)
      : t('alerts.titles.one'),
);
const ways = computed(() =>
  (details.value
    ? [
        { to: whyNotOf(details.value), icon: mdiHelpCircleOutline, text: t('alerts.whyNot') },
        { to: replayOf(details.value), icon: mdiReplay, text: t('alerts.replay') },
      ]
    : []
  ).filter(({ to }) => session.may(router.resolve(to).meta.right ?? 'read')),
);

const chosen = useQuery('event');
watch([chosen, () => details.value?.alert.id], async () => {
  await nextTick();
  document.getElementById(`event-${chosen.value}`)?.scrollIntoView({ block: 'nearest' });
});
</script>

<template>
  <Page :title="title" :back="{ to: '/alerts', text: t('alerts.titles.list') }">
    <template #title>{{ title }}</template>
    <template v-if="details" #lead>
      <div class="row origin">
        <Severity :severity="details.alert.severity" />
        <State :state="details.alert.state" :silenced="details.alert.silenced" />
        <Moment :time="details.alert.timestamp" dated />
        <span>
          {{ t('alerts.rule') }}
          <router-link
            :to="{ path: '/alerts', query: { pipeline: details.alert.pipeline_id, rule: details.alert.rule } }"
            >{{ ruleTitle(details.alert) }}</router-link
          >
        </span>
        <span v-if="details.alert.key">
          {{ t('alerts.key') }}
          <router-link :to="{ path: '/alerts', query: { key: details.alert.key } }">{{
            details.alert.key
          }}</router-link>
        </span>
        <span>
          {{ t('alerts.pipeline') }}
          <router-link :to="`/pipelines/${details.alert.pipeline_id}`">{{ details.alert.pipeline }}</router-link>,
          {{ t('alerts.version', { number: details.alert.version }) }}
        </span>
      </div>
    </template>
    <template v-if="details" #actions>
      <v-btn v-for="way in ways" :key="way.icon" variant="tonal" :prepend-icon="way.icon" :to="way.to">{{
        way.text
      }}</v-btn>
      <v-btn
        v-if="details.alert.key"
        variant="tonal"
        :prepend-icon="mdiDatabaseSearchOutline"
        :to="{ path: `/pipelines/${details.alert.pipeline_id}/state`, query: { key: details.alert.key } }"
        data-test="key-state"
        >{{ t('alerts.values.state') }}</v-btn
      >
      <CopyButton :text="link" :label="t('alerts.copyLink')" />
    </template>

    <Empty v-if="asked.error?.status === 404" :icon="mdiBellOffOutline" :text="t('alerts.gone')" />
    <Panel v-else-if="!details" :title="t('alerts.events')" :asked="asked" />
    <template v-else>
      <History :alert="details.alert" @changed="asked.reload" />
      <ValuesPanel :alert="details.alert" />
      <Panel
        v-if="course"
        :title="t(details.match!.timed_out ? 'alerts.timeline.timedOut' : 'alerts.timeline.title')"
        :asked="asked"
      >
        <Timeline :course="course" @choose="chosen = String($event)" />
        <p class="mt-3 muted">
          <code>{{ details.match!.pattern }}</code>
        </p>
      </Panel>
      <div class="columns">
        <Panel :title="t(course ? 'alerts.steps.title' : 'alerts.events')" :asked="asked" flush>
          <p v-if="details.left_out" class="px-4 pb-3 text-warning">
            {{ t('alerts.leftOut', { count: details.left_out }) }}
          </p>
          <Steps
            v-if="course"
            :lanes="course.lanes"
            :timed-out="details.match!.timed_out"
            :is-cut="details.left_out > 0"
            :chosen="Number(chosen)"
          />
          <ul v-else-if="details.events.length" class="px-4 pb-3">
            <EventItem v-for="event in takenEvents(details)" :key="event.number" :event="event" with-type />
          </ul>
          <Empty v-else :text="t('alerts.noEvents')" />
        </Panel>
        <Outcome :details="details" />
      </div>
    </template>
  </Page>
</template>

<style scoped>
.origin {
  gap: 2px 16px;
  overflow-wrap: anywhere;
}
.columns {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  align-items: start;
  gap: 16px;
}
@media (min-width: 1200px) {
  .columns {
    grid-template-columns: minmax(0, 2fr) minmax(0, 1fr);
  }
}
</style>
