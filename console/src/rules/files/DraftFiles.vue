<!-- The table files that the preview reads and the next deployment uploads, and those of the running version. -->
<script setup lang="ts">
import { mdiFileUploadOutline } from '@mdi/js';
import { computed, ref } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import Badge from '@/frame/components/Badge.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { formatBytes } from '@/frame/numbers';
import { t } from '@/frame/texts';
import { base64Of, bytesOf, isNamedIn, pathOf, tableBytesMax, type TableFile } from './table-files';

const props = defineProps<{ source: string; pipeline?: string }>();
const files = defineModel<TableFile[]>({ required: true });
const chooser = ref<HTMLInputElement>();
const refusal = ref('');

const listing = useAnswer(() =>
  props.pipeline ? request('get', '/api/v1/pipelines/{id}/files', { path: { id: props.pipeline } }) : null,
);
const deployed = computed(() =>
  (listing.data?.files ?? []).filter(({ path }) => !files.value.some((file) => file.path === path)),
);

async function add(): Promise<void> {
  const given = chooser.value?.files?.[0];
  if (!given) return;
  const path = pathOf(given.name, props.source);
  const others = files.value.filter((file) => file.path !== path);
  const fits = others.reduce((sum, file) => sum + bytesOf(file), given.size) <= tableBytesMax;
  const base64 = fits ? await base64Of(given).catch(() => undefined) : undefined;
  const values = { name: given.name, size: formatBytes(given.size), most: formatBytes(tableBytesMax) };
  refusal.value = base64 === undefined ? t(fits ? 'rules.sample.unreadable' : 'rules.files.tooLarge', values) : '';
  if (base64 !== undefined) files.value = [...others, { path, base64 }];
  chooser.value!.value = '';
}

const remove = (path: string) => (files.value = files.value.filter((file) => file.path !== path));
defineExpose({ reload: listing.reload });
</script>

<template>
  <Panel :title="t('rules.files.title')" :asked="listing">
    <template #actions>
      <v-btn variant="text" size="small" :prepend-icon="mdiFileUploadOutline" @click="chooser?.click()">
        {{ t('rules.files.add') }}
      </v-btn>
      <input ref="chooser" type="file" hidden @change="add" />
    </template>
    <v-alert v-if="refusal" type="error" class="mb-2"><Words :text="refusal" /></v-alert>
    <ul v-if="files.length || deployed.length">
      <li v-for="file in deployed" :key="file.path" class="row">
        <code>{{ file.path }}</code>
        <span class="muted">{{ formatBytes(file.bytes) }}</span>
      </li>
      <li v-for="file in files" :key="file.path" class="row">
        <code>{{ file.path }}</code>
        <span class="muted">{{ formatBytes(bytesOf(file)) }}</span>
        <Badge tone="warning">{{ t('rules.draft.badge') }}</Badge>
        <v-btn variant="text" size="small" class="ml-auto" @click="remove(file.path)">
          {{ t('rules.sample.putAway') }}
        </v-btn>
        <p v-if="!isNamedIn(source, file.path)" class="muted w-100" role="status">
          <Words :text="t('rules.files.unused', { path: file.path })" />
        </p>
      </li>
    </ul>
    <p v-else class="muted"><Words :text="t('rules.files.none')" /></p>
  </Panel>
</template>

<style scoped>
ul {
  margin: 0;
  padding: 0;
  list-style: none;
}
li {
  min-height: 28px;
  row-gap: 4px;
}
li + li {
  margin-top: 12px;
}
code {
  overflow-wrap: anywhere;
}
</style>
