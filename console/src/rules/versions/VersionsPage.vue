<!-- The versions that the server keeps of a pipeline, what each has changed, and the way back to one. -->
<script setup lang="ts">
import { mdiPencilOutline, mdiUndoVariant } from '@mdi/js';
import { computed, shallowRef } from 'vue';
import { asApiError, type ApiError } from '@/api/client';
import { setQuery, useQuery } from '@/frame/address';
import Badge from '@/frame/components/Badge.vue';
import Choice from '@/frame/components/Choice.vue';
import Moment from '@/frame/components/Moment.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import Trouble from '@/frame/components/Trouble.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { goBack } from '../deployment';
import { usePipeline, useVersions } from '../pipelines';
import Differences from './Differences.vue';
import PlanPanel from './PlanPanel.vue';

const props = defineProps<{ id: string }>();
const session = useSession();
const pipeline = usePipeline(() => props.id);
const versions = useVersions(() => props.id);
const all = computed(() => versions.data?.versions ?? []);
const running = computed(() => all.value.at(-1));

const numbered = (number: string | number) => all.value.find(({ version }) => version === Number(number));
const [wanted, wantedOther] = [useQuery('version'), useQuery('against')];
const shown = computed(() => numbered(wanted.value) ?? running.value);
/** By default the version before. */
const other = computed(() => numbered(wantedOther.value) ?? numbered(shown.value!.version - 1) ?? shown.value!);
const others = computed(() =>
  all.value.toReversed().map(({ version }) => ({ value: String(version), title: t('rules.version', { version }) })),
);

const trouble = shallowRef<ApiError>();

async function back(): Promise<void> {
  trouble.value = undefined;
  try {
    if (await goBack(pipeline.data!, shown.value!.version, running.value!.version))
      await setQuery({ version: '', against: '' });
  } catch (thrown) {
    trouble.value = asApiError(thrown);
  }
  await versions.reload();
}
</script>

<template>
  <Page
    :title="pipeline.data ? t('rules.versions.title', { name: pipeline.data.name }) : t('rules.titles.versions')"
    :lead="t('rules.versions.lead')"
    :back="{ to: '/rules', text: t('rules.titles.list') }"
  >
    <template v-if="pipeline.data" #actions>
      <v-btn variant="tonal" :prepend-icon="mdiPencilOutline" :to="`/rules/${id}`">{{
        t('rules.titles.editor')
      }}</v-btn>
      <v-btn
        v-if="shown && !shown.current && session.may('deploy') && !pipeline.data.read_only"
        color="primary"
        :prepend-icon="mdiUndoVariant"
        @click="back"
      >
        {{ t('rules.versions.back', { version: shown.version }) }}
      </v-btn>
    </template>
    <Trouble v-if="trouble" :error="trouble" />
    <div class="columns">
      <Panel :title="t('rules.titles.versions')" :asked="versions" flush class="list">
        <router-link
          v-for="{ version, created_at, current } in all.toReversed()"
          :key="version"
          class="version row"
          :to="{ query: { version } }"
          :aria-current="version === shown?.version"
        >
          <strong>{{ t('rules.version', { version }) }}</strong>
          <Badge v-if="current" tone="success">{{ t('rules.versions.current') }}</Badge>
          <Moment :time="created_at" dated class="muted w-100" />
        </router-link>
      </Panel>
      <div v-if="shown && running" class="stack shown">
        <Panel :title="t('rules.version', { version: shown.version })">
          <template v-if="all.length > 1" #actions>
            <Choice
              class="against"
              :model-value="String(other.version)"
              :label="t('rules.versions.against')"
              :items="others"
              @update:model-value="wantedOther = $event"
            />
          </template>
          <Differences :earlier="other.source" :later="shown.source" />
        </Panel>
        <PlanPanel
          v-if="!shown.current"
          :key="shown.version"
          :title="t('rules.versions.plan', { version: shown.version })"
          :pipeline="id"
          :running="running"
          :source="shown.source"
        />
      </div>
    </div>
  </Page>
</template>

<style scoped>
.columns {
  display: flex;
  flex-wrap: wrap;
  align-items: flex-start;
  gap: 16px;
}
.list {
  flex: 1 1 240px;
}
.shown {
  flex: 100 1 420px;
  min-width: 0;
}
.against {
  width: 160px;
  margin-top: 8px;
}
.version {
  gap: 2px 8px;
  padding: 10px 16px;
  border-top: 1px solid var(--line);
  text-decoration: none;
  outline-offset: -2px !important;
}
.version[aria-current='true'] {
  box-shadow: inset 3px 0 rgb(var(--v-theme-primary));
  background: rgba(var(--v-theme-primary), 0.06);
}
</style>
