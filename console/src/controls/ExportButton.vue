<!-- Saves rows as a CSV file. An incomplete export is marked on the page and in the file name. -->
<script setup lang="ts" generic="Row">
import { mdiDownload } from '@mdi/js';
import { onScopeDispose, ref, shallowRef } from 'vue';
import { asApiError, type ApiError } from '@/api/client';
import Trouble from '@/frame/components/Trouble.vue';
import { notify } from '@/frame/dialogs';
import { t } from '@/frame/texts';
import { collectPages, csvText, type CsvColumn } from './csv';
import type { Pages } from './pages';

const props = defineProps<{
  /** The file name, without the extension. */
  name: string;
  columns: readonly CsvColumn<Row>[];
  rows?: readonly Row[];
  /** Exported instead of `rows`. */
  pages?: Pages<Row>;
  /** There are more rows, which cannot be fetched. */
  partial?: boolean;
}>();

const isBusy = ref(false);
const error = shallowRef<ApiError>();
const warning = shallowRef<{ key: string; count: number }>();
const control = new AbortController();
onScopeDispose(() => control.abort());

function download(file: string, text: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'text/csv;charset=utf-8' }));
  link.download = file;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

async function save(): Promise<void> {
  if (isBusy.value) return;
  isBusy.value = true;
  error.value = warning.value = undefined;
  try {
    const { rows, isTruncated } = props.pages
      ? await collectPages(props.pages(control.signal))
      : { rows: props.rows ?? [], isTruncated: false };
    const isPartial = isTruncated || props.partial;
    download(`${props.name}${isPartial ? '-partial' : ''}.csv`, csvText(props.columns, rows));
    if (isPartial) warning.value = { key: isTruncated ? 'truncated' : 'partial', count: rows.length };
    else notify(t('controls.export.done', { count: rows.length }));
  } catch (thrown) {
    error.value = asApiError(thrown);
  } finally {
    isBusy.value = false;
  }
}
</script>

<template>
  <div class="row justify-end">
    <Trouble v-if="error" :error="error" />
    <span v-if="warning" role="alert">{{ t(`controls.export.${warning.key}`, { count: warning.count }) }}</span>
    <v-btn variant="text" size="small" :prepend-icon="mdiDownload" :aria-busy="isBusy" @click="save">
      {{ t(isBusy ? 'controls.export.busy' : 'controls.export.action') }}
    </v-btn>
  </div>
</template>
