<!-- The files of tables and lookups that were uploaded with a pipeline. -->
<script setup lang="ts">
import { computed, ref } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import DataTable, { type Column } from '@/controls/DataTable.vue';
import Empty from '@/frame/components/Empty.vue';
import Panel from '@/frame/components/Panel.vue';
import Words from '@/frame/components/Words.vue';
import { formatBytes } from '@/frame/numbers';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import UploadDialog from './UploadDialog.vue';

const props = defineProps<{ program: Shape<'ProgramOverview'>; isOwn: boolean }>();
const emit = defineEmits<{ replaced: [] }>();
const session = useSession();
const listing = useAnswer(() => request('get', '/api/v1/pipelines/{id}/files', { path: { id: props.program.id } }));
const mayUpload = computed(() => session.may('deploy') && props.isOwn);
const uploadPath = ref<string>();
const warnings = ref<string[]>([]);
type Row = NonNullable<typeof listing.data>['files'][number];
const columns = computed((): Column<Row>[] => [
  { name: 'path', title: t('pipelines.files.path') },
  { name: 'bytes', title: t('pipelines.files.size'), kind: 'number' },
  { name: 'replace', title: t('pipelines.files.replace'), kind: 'actions' },
]);

function showUpload(response: { warnings?: string[] }): void {
  warnings.value = response.warnings ?? [];
  void listing.reload();
  emit('replaced');
}
</script>

<template>
  <Panel :title="t('pipelines.files.title')" :asked="listing" flush>
    <template #actions>
      <v-btn v-if="mayUpload" variant="tonal" @click="uploadPath = ''">{{ t('pipelines.files.upload') }}</v-btn>
    </template>
    <v-alert v-for="warning in warnings" :key="warning" type="warning" class="mx-4 mb-3"
      ><Words :text="warning"
    /></v-alert>
    <DataTable v-if="listing.data?.files.length" name="files" :columns="columns" :rows="listing.data.files">
      <template #path="{ row }">
        <code>{{ row.path }}</code>
      </template>
      <template #bytes="{ row }">{{ formatBytes(row.bytes) }}</template>
      <template #replace="{ row }">
        <v-btn v-if="mayUpload" variant="text" @click="uploadPath = row.path">{{ t('pipelines.files.replace') }}</v-btn>
      </template>
    </DataTable>
    <Empty v-else :text="t('pipelines.files.none')" />
  </Panel>
  <UploadDialog
    v-if="uploadPath !== undefined && listing.data"
    :program="program"
    :initial-path="uploadPath"
    :bytes-max="listing.data.bytes_max"
    @done="showUpload"
    @close="uploadPath = undefined"
  />
</template>
