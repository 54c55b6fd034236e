<script setup lang="ts">
import { ref } from 'vue';
import FormDialog from '@/controls/FormDialog.vue';
import { t } from '@/frame/texts';
import { reportChange, type Change } from './changes';

defineProps<{ change: Change }>();
const comment = ref('');
</script>

<template>
  <FormDialog
    :title="t(`alerts.${change.action}.title`, { count: change.count, subject: change.subject })"
    :effect="t(`alerts.${change.action}.effect`)"
    :action="t(`alerts.${change.action}.action`)"
    :request="change.request(comment.trim() || undefined)"
    @done="reportChange(change.action, $event.changed)"
  >
    <v-text-field v-model="comment" :label="t('alerts.optionalComment')" autocomplete="off" maxlength="1000" />
  </FormDialog>
</template>
