<script setup lang="ts">
import { computed, ref, useId } from 'vue';
import { request } from '@/api/client';
import FormDialog from '@/controls/FormDialog.vue';
import { t } from '@/frame/texts';

/** The server's file of quotas may name more. */
const knownTiers = ['free', 'pro', 'business', 'enterprise'];

const name = ref('');
const tier = ref('');
const tiersId = useId();
const asked = computed(() =>
  request('post', '/api/v1/tenants', { body: { name: name.value.trim(), quota_tier: tier.value.trim() || undefined } }),
);
</script>

<template>
  <FormDialog
    :title="t('tenants.add.title')"
    :effect="t('tenants.add.effect')"
    :action="t('tenants.add.action')"
    :request="asked"
  >
    <v-text-field v-model="name" :label="t('tenants.add.name')" autocomplete="off" required />
    <v-text-field v-model="tier" :label="t('tenants.add.tier')" :list="tiersId" autocomplete="off" />
    <datalist :id="tiersId"><option v-for="each in knownTiers" :key="each" :value="each" /></datalist>
  </FormDialog>
</template>
