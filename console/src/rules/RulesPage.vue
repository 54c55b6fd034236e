<!-- The way into the editor: the pipelines of the tenant, and a new one. -->
<script setup lang="ts">
import { mdiCodeBraces, mdiPlus } from '@mdi/js';
import Badge from '@/frame/components/Badge.vue';
import Empty from '@/frame/components/Empty.vue';
import Page from '@/frame/components/Page.vue';
import Panel from '@/frame/components/Panel.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import { draftOf, newPipeline } from './drafts';
import { usePipelines } from './pipelines';

const session = useSession();
const { asked } = usePipelines();
const hasDraft = (id: string) => draftOf(id).source !== undefined;
const newText = hasDraft(newPipeline) ? 'goOn' : session.may('deploy') ? 'new' : 'try';
</script>

<template>
  <Page :title="t('rules.titles.list')" :lead="t('rules.list.lead')">
    <template #actions>
      <v-btn color="primary" :prepend-icon="mdiPlus" :to="`/rules/${newPipeline}`">
        {{ t(`rules.list.${newText}`) }}
      </v-btn>
    </template>
    <Panel :title="t('rules.list.pipelines')" :asked="asked" flush>
      <Empty v-if="!asked.data?.total" :icon="mdiCodeBraces" :text="t('rules.list.none')" />
      <ul v-else>
        <li v-for="{ id, name, source, read_only } in asked.data.pipelines" :key="id" class="row">
          <router-link :to="`/rules/${id}`" class="name">{{ name }}</router-link>
          <Badge v-if="hasDraft(id)" tone="warning">{{ t('rules.draft.badge') }}</Badge>
          <Badge v-if="read_only" tone="secondary">{{ t('rules.list.global') }}</Badge>
          <span class="muted ml-auto">{{ t('rules.list.lines', { count: source.trimEnd().split('\n').length }) }}</span>
          <router-link :to="`/rules/${id}/versions`" :aria-label="t('rules.versions.title', { name })">
            {{ t('rules.titles.versions') }}
          </router-link>
        </li>
      </ul>
      <p v-if="asked.data?.pagination.has_more" class="muted pa-4">
        {{ t('rules.list.cut', { count: asked.data.pipelines.length }) }}
      </p>
    </Panel>
  </Page>
</template>

<style scoped>
li {
  gap: 4px 16px;
  padding: 12px 16px;
  border-top: 1px solid var(--line);
}
.name {
  font-weight: 600;
  overflow-wrap: anywhere;
}
</style>
