<script setup lang="ts">
import { mdiBellOutline } from '@mdi/js';
import { computed, reactive, watch } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import ExportButton from '@/controls/ExportButton.vue';
import { setQuery, useQuery } from '@/frame/address';
import Choice from '@/frame/components/Choice.vue';
import Empty from '@/frame/components/Empty.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import { t } from '@/frame/texts';
import AlertTabs from './AlertTabs.vue';
import { useAttention } from './attention';
import { severityItems, stateItems, unresolved, usePipelineItems } from './choices';
import { columnsOf, groupPages } from './exports';
import GroupList from './GroupList.vue';
import { followAlerts } from './revision';

const filter = reactive({
  state: useQuery('state', unresolved),
  severity: useQuery('severity'),
  pipeline: useQuery('pipeline'),
  rule: useQuery('rule'),
  key: useQuery('key'),
});
const typed = reactive({ ...filter });
watch(
  () => ({ ...filter }),
  (now) => Object.assign(typed, now),
);
const submit = () => setQuery({ ...typed, rule: typed.rule.trim(), before: '' }, true);
const pipelines = usePipelineItems(() => typed.pipeline);

const before = useQuery('before');
const search = computed(() => ({ ...filter, state: filter.state === 'all' ? '' : filter.state }));
const asked = useAnswer(() =>
  request('get', '/api/v1/alert-groups', { query: { ...search.value, before: before.value, limit: 25 } }),
);
const { hasAttention, listeners } = useAttention();
const { isOutdated, refresh } = followAlerts(asked, () => hasAttention.value);

const exported = ['id', 'pipeline', 'rule', 'key', 'severity', 'state', 'silenced', 'count', 'open', 'first', 'last'];
const pages = (signal: AbortSignal) => groupPages(search.value, signal);
</script>

<template>
  <Page :title="t('alerts.titles.groups')">
    <template #actions><AlertTabs /></template>
    <form role="search" @submit.prevent="submit">
      <Choice
        v-model="typed.state"
        :label="t('alerts.columns.state')"
        :items="stateItems(typed.state, 'all')"
        @change="submit"
      />
      <Choice
        v-model="typed.severity"
        :label="t('alerts.columns.severity')"
        :items="severityItems(typed.severity)"
        @change="submit"
      />
      <Choice v-model="typed.pipeline" :label="t('alerts.pipeline')" :items="pipelines" @change="submit" />
      <v-text-field v-model="typed.rule" :label="t('alerts.rule')" spellcheck="false" autocapitalize="off" />
      <v-text-field v-model="typed.key" :label="t('alerts.key')" spellcheck="false" autocapitalize="off" />
      <v-btn type="submit" color="primary" height="40">{{ t('alerts.search.go') }}</v-btn>
    </form>
    <Panel :title="t('alerts.groups.list')" :asked="asked" flush>
      <template v-if="isOutdated" #actions>
        <v-btn size="small" color="primary" variant="tonal" @click="refresh">{{ t('alerts.refresh') }}</v-btn>
      </template>
      <div v-on="listeners"><GroupList :groups="asked.data!.groups" @changed="asked.reload" /></div>
      <Empty
        v-if="!asked.data!.groups.length && !asked.data!.next"
        :icon="mdiBellOutline"
        :text="t('alerts.groups.none')"
      />
      <div class="row pa-2">
        <v-btn v-if="before" variant="text" @click="setQuery({ before: '' }, true)">{{
          t('alerts.groups.newest')
        }}</v-btn>
        <v-btn v-if="asked.data!.next" variant="text" @click="setQuery({ before: asked.data!.next }, true)">{{
          t('alerts.groups.older')
        }}</v-btn>
        <ExportButton
          v-if="asked.data!.groups.length"
          class="ml-auto"
          name="alert-groups"
          :columns="columnsOf(...exported)"
          :pages="pages"
        />
      </div>
    </Panel>
  </Page>
</template>

<style scoped>
form {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(135px, 1fr));
  gap: 14px 12px;
  padding: 18px 16px 16px;
  border: 1px solid var(--line);
  border-radius: 10px;
  background: rgb(var(--v-theme-surface));
}
</style>
