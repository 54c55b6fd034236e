<script setup lang="ts">
import { computed, reactive } from 'vue';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import FormDialog from '@/controls/FormDialog.vue';
import { t } from '@/frame/texts';

const limits = ['max_pipelines', 'max_streams_per_pipeline', 'max_events_per_second', 'max_events_per_month'] as const;

const props = defineProps<{ tenant: Shape<'Tenant'> }>();
const quota = reactive({ ...props.tenant.quota });
// Those that were left alone are not sent: another administrator may have changed them meanwhile.
const changed = computed(() => limits.filter((name) => quota[name] !== props.tenant.quota[name]));
const asked = computed(() =>
  request('put', '/api/v1/tenants/{id}', {
    path: { id: props.tenant.id },
    body: { quota: Object.fromEntries(changed.value.map((name) => [name, quota[name]])) },
  }),
);
</script>

<template>
  <FormDialog
    :title="t('tenants.limits.title', { name: tenant.name })"
    :effect="t('tenants.limits.effect', { name: tenant.name })"
    :action="t('tenants.limits.action')"
    :request="asked"
    :incomplete="changed.length === 0"
  >
    <v-text-field
      v-for="name in limits"
      :key="name"
      v-model.number="quota[name]"
      type="number"
      min="0"
      :label="t(`tenants.limits.${name}`)"
      required
    />
  </FormDialog>
</template>
