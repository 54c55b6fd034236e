<!-- Which part of a list is shown, where it has more than one. -->
<script setup lang="ts">
import { watchEffect } from 'vue';
import type { Shape } from '@/api/types';
import { t } from '@/frame/texts';
import { useOffset } from './offset';

const props = defineProps<{ pagination: Shape<'Pagination'> }>();
const offset = useOffset();

// What stood on the last page may have gone.
watchEffect(() => {
  const { total, offset: shown, limit } = props.pagination;
  if (shown > 0 && shown >= total) offset.value = Math.max(total - limit, 0);
});
</script>

<template>
  <div v-if="pagination.has_more || pagination.offset > 0" class="row justify-end pa-3">
    <span class="muted">
      {{
        t('controls.part', {
          first: pagination.offset + 1,
          last: Math.min(pagination.offset + pagination.limit, pagination.total),
          total: pagination.total,
        })
      }}
    </span>
    <v-btn variant="tonal" :disabled="pagination.offset === 0" @click="offset = pagination.offset - pagination.limit">
      {{ t('controls.previous') }}
    </v-btn>
    <v-btn variant="tonal" :disabled="!pagination.has_more" @click="offset = pagination.offset + pagination.limit">
      {{ t('controls.next') }}
    </v-btn>
  </div>
</template>
