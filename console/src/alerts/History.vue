<!-- Who changed the state of an alert, and its group, which is what Alertmanager shows as one alert. -->
<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import DataTable from '@/controls/DataTable.vue';
import Moment from '@/frame/components/Moment.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';
import Actions from './Actions.vue';
import type { StoredAlert } from './alert';
import ChangeDialog from './ChangeDialog.vue';
import { alertChange, type Change } from './changes';
import { columnsOf } from './exports';
import GroupList from './GroupList.vue';
import { followAlerts } from './revision';
import SilenceDialog from './SilenceDialog.vue';
import State from './State.vue';

type Step = NonNullable<StoredAlert['resolved']> & Pick<StoredAlert, 'state'>;

const props = defineProps<{ alert: StoredAlert }>();
defineEmits<{ changed: [] }>();
const change = shallowRef<Change>();
const isSilencing = ref(false);

const steps = computed((): Step[] => [
  { state: 'open', at: props.alert.stored_at, by: 'rule' },
  ...(['acknowledged', 'resolved'] as const).flatMap((state) => {
    const action = props.alert[state];
    return action ? [{ ...action, state }] : [];
  }),
]);
const actorOf = (by: string) => (by === 'rule' || by === 'timeout' ? t(`alerts.history.${by}`) : by);

const groups = useAnswer(() => {
  const { pipeline_id, rule, key } = props.alert;
  return request('get', '/api/v1/alert-groups', { query: { pipeline: pipeline_id, rule, key: key ?? '' } });
});
followAlerts(groups);
const group = computed(
  () => groups.data?.groups.filter(({ id, count }) => id === props.alert.group && count > 1) ?? [],
);
</script>

<template>
  <Panel v-if="group.length || groups.error" :title="t('alerts.history.group')" :asked="groups" flush>
    <GroupList :groups="group" @changed="$emit('changed')" />
  </Panel>
  <Panel :title="t('alerts.history.title')" flush>
    <template #actions>
      <Actions
        :subject="t('alerts.history.subject')"
        :state="alert.state"
        @act="change = alertChange($event, alert)"
        @silence="isSilencing = true"
      />
    </template>
    <DataTable name="alert-history" :columns="columnsOf('state', 'at', 'by', 'comment')" :rows="steps">
      <template #state="{ row }"><State :state="row.state" /></template>
      <template #at="{ row }"><Moment :time="row.at" dated /></template>
      <template #by="{ row }">{{ actorOf(row.by) }}</template>
      <template #comment="{ row }">{{ row.comment || '–' }}</template>
    </DataTable>
    <ChangeDialog v-if="change" :change="change" @done="$emit('changed')" @close="change = undefined" />
    <SilenceDialog v-if="isSilencing" :about="alert" @close="isSilencing = false" />
  </Panel>
</template>
