<script setup lang="ts">
import { shallowRef } from 'vue';
import Moment from '@/frame/components/Moment.vue';
import { t } from '@/frame/texts';
import Actions from './Actions.vue';
import { rowOf, type AlertGroup } from './alert';
import ChangeDialog from './ChangeDialog.vue';
import { groupChange, subjectOf, type Change } from './changes';
import Counts from './Counts.vue';
import Severity from './Severity.vue';
import SilenceDialog from './SilenceDialog.vue';
import State from './State.vue';

defineProps<{ groups: AlertGroup[] }>();
defineEmits<{ changed: [] }>();
const change = shallowRef<Change>();
const toSilence = shallowRef<AlertGroup>();
</script>

<template>
  <ul>
    <li v-for="group in groups" :key="group.id" class="row" data-test="alert-group">
      <div class="about">
        <div class="row">
          <router-link class="font-weight-medium" :to="`/alerts/${group.latest.id}`">{{
            subjectOf(group)
          }}</router-link>
          <Severity :severity="group.severity" />
          <State :state="group.state" :silenced="group.silenced" />
        </div>
        <p>{{ rowOf(group.latest).text }}</p>
        <p class="row muted facts">
          <router-link :to="{ path: '/alerts', query: { group: group.id } }">{{
            t('alerts.found.all', { count: group.count })
          }}</router-link>
          <Counts v-if="group[group.state] < group.count" :counts="group" />
          <span>{{ group.pipeline }}</span>
          <span v-if="group.count > 1">{{ t('alerts.columns.first') }}: <Moment :time="group.first" /></span>
          <span>{{ t('alerts.columns.last') }}: <Moment :time="group.last" /></span>
        </p>
      </div>
      <Actions
        :subject="subjectOf(group)"
        :state="group.state"
        @act="change = groupChange($event, group)"
        @silence="toSilence = group"
      />
    </li>
  </ul>
  <ChangeDialog v-if="change" :change="change" @done="$emit('changed')" @close="change = undefined" />
  <SilenceDialog v-if="toSilence" :about="toSilence" @done="$emit('changed')" @close="toSilence = undefined" />
</template>

<style scoped>
li {
  padding: 10px 16px;
  border-top: 1px solid var(--line);
}
.about {
  flex: 1 1 320px;
  overflow-wrap: anywhere;
}
.facts {
  gap: 0 14px;
  font-size: 0.8125rem;
}
</style>
