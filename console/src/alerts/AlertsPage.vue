<script lang="ts">
import type { FeedState } from './feed';

/** Back from an alert leads to the same place of the list, however far down that was. */
let left: { place: string; state: FeedState; top: number } | undefined;
</script>

<script setup lang="ts">
import { mdiArrowUp, mdiBellOutline } from '@mdi/js';
import { computed, ref, watch } from 'vue';
import { onBeforeRouteLeave } from 'vue-router';
import ExportButton from '@/controls/ExportButton.vue';
import { useQuery } from '@/frame/address';
import Empty from '@/frame/components/Empty.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import type { Search } from './alert';
import AlertList from './AlertList.vue';
import AlertTabs from './AlertTabs.vue';
import { useAttention } from './attention';
import { alertPages, columnsOf } from './exports';
import { rowsMax, useFeed } from './feed';
import HistogramPanel from './HistogramPanel.vue';
import KeptNote from './KeptNote.vue';
import { isRange, useRangeStart } from './ranges';
import RulesPanel from './RulesPanel.vue';
import SearchForm from './SearchForm.vue';

const liveRows = 100;

const session = useSession();
const members = (['pipeline', 'rule', 'key', 'value', 'from', 'until', 'state', 'severity', 'group'] as const).map(
  (name) => [name, useQuery(name)] as const,
);
const last = useQuery('last');
const range = computed(() => (isRange(last.value) ? last.value : ''));
const typed = computed(() => Object.fromEntries(members.map(([name, { value }]) => [name, value])) as Required<Search>);
const place = () => JSON.stringify([session.me?.org_id, typed.value, range.value]);
const restored = left?.place === place() && history.state?.forward ? left : undefined;
left = undefined;

const top = ref(restored?.top ?? 0);
const { hasAttention, listeners } = useAttention();
const isHeld = () => top.value > 0 || hasAttention.value;
const rangeStart = useRangeStart(() => range.value, isHeld);
const search = computed(() => (range.value ? { ...typed.value, from: rangeStart.value, until: '' } : typed.value));
const { feed, isOutdated, request, need, restart, retry } = useFeed({
  search: () => search.value,
  liveRows,
  isHeld,
  restored: restored?.state,
});
watch(
  () => feed.rows === undefined,
  (isNew) => isNew && (top.value = 0),
);
onBeforeRouteLeave((to) => {
  const { rows, next, kept, askedUpTo, revision } = feed;
  if (to.path.startsWith('/alerts/'))
    left = { place: place(), state: { rows, next, kept, askedUpTo, revision }, top: top.value };
});

const rules = computed(() => [...new Set(feed.rows?.slice(0, liveRows).map(({ rule }) => rule))].sort());
/** The actions on a rule ignore the other filters, so they would change alerts that are not listed. */
const showsRules = computed(() => {
  const { pipeline: _pipeline, rule: _rule, state, ...others } = search.value;
  return (state === '' || state.includes('open')) && !Object.values(others).some(Boolean);
});
const showsHistogram = computed(() => feed.rows?.length !== 0 || feed.next !== undefined);
const exported = ['id', 'timestamp', 'pipeline', 'rule', 'key', 'severity', 'state', 'silenced', 'message', 'fields'];
const pages = (signal: AbortSignal) => alertPages(search.value, signal);
const title = computed(() => {
  if (!feed.rows?.length) return t('alerts.found.none');
  return t(feed.next === undefined ? 'alerts.found.all' : 'alerts.found.some', { count: feed.rows.length });
});
</script>

<template>
  <Page :title="t('alerts.titles.list')">
    <template #actions><AlertTabs /></template>
    <div class="parts" :class="{ 'with-side': showsRules || showsHistogram }">
      <RulesPanel v-if="showsRules" :pipeline="search.pipeline" :rule="search.rule" @changed="restart" />
      <SearchForm class="search" :search="typed" :last="range" :rules="rules" />
      <HistogramPanel v-if="showsHistogram" :search="search" />
      <Panel class="list" :title="title" :request="request" flush>
        <template #actions>
          <v-btn
            v-if="feed.hasNewer"
            size="small"
            color="primary"
            variant="tonal"
            :prepend-icon="mdiArrowUp"
            @click="restart"
            >{{ t('alerts.newer') }}</v-btn
          >
          <v-btn v-else-if="isOutdated && (top > 0 || hasAttention)" size="small" variant="tonal" @click="restart">{{
            t('alerts.refresh')
          }}</v-btn>
        </template>
        <Trouble v-if="feed.error" :error="feed.error" :retry="retry" class="mx-4 mb-4" />
        <div v-on="listeners">
          <AlertList
            v-if="feed.rows?.length"
            v-model:top="top"
            :rows="feed.rows"
            :is-whole="feed.next === undefined"
            @need="need"
          />
          <template v-else-if="!feed.error">
            <p v-if="!feed.rows || feed.next !== undefined" class="muted px-4 pb-4" role="status">
              {{ t('alerts.searching') }}
            </p>
            <Empty v-else-if="Object.values(search).some(Boolean)" :icon="mdiBellOutline" :text="t('alerts.noneFound')">
              <v-btn
                variant="tonal"
                :to="{
                  path: '/why',
                  query: { pipeline: search.pipeline || undefined, rule: search.rule || undefined },
                }"
                >{{ t('alerts.whyNot') }}</v-btn
              >
            </Empty>
            <Empty v-else :icon="mdiBellOutline" :text="t('alerts.noneYet')" />
          </template>
        </div>
        <p v-if="feed.next !== undefined && (feed.rows?.length ?? 0) >= rowsMax" class="muted pa-4">
          {{ t('alerts.tooMany') }}
        </p>
        <ExportButton
          v-if="feed.rows?.length"
          class="px-2 py-1"
          name="alerts"
          :columns="columnsOf(...exported)"
          :pages="pages"
        />
      </Panel>
    </div>
    <KeptNote v-if="feed.kept" :kept="feed.kept" />
  </Page>
</template>

<style scoped>
.parts {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  align-items: start;
  gap: 16px;
}
@media (min-width: 1200px) {
  /* The histogram is beside the list, so that the end of the list stays on the screen. */
  .with-side {
    grid-template: auto auto 1fr / max(350px, 35%) minmax(0, 1fr);
  }
  .with-side .histogram {
    grid-area: 2 / 1;
  }
  .with-side .list {
    grid-area: 2 / 2 / 4;
  }
  .search {
    grid-area: 1 / 1 / 2 / -1;
  }
}
</style>
