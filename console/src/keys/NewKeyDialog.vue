<script setup lang="ts">
import { computed, ref } from 'vue';
import { request } from '@/api/client';
import FormDialog from '@/controls/FormDialog.vue';
import Choice from '@/frame/components/Choice.vue';
import { t } from '@/frame/texts';

const allScopes = ['read', 'inject', 'deploy', 'admin'];

const props = defineProps<{ tenant: string; tenantName: string }>();
const name = ref('');
const scopes = ref(['read']);
const life = ref('30d');
const lives = computed(() =>
  ['1d', '30d', '90d', '365d', 'never'].map((value) => ({ value, title: t(`keys.lives.${value}`) })),
);
const asked = computed(() =>
  request('post', '/api/v1/orgs/{id}/api-keys', {
    path: { id: props.tenant },
    body: { name: name.value.trim(), scopes: scopes.value.join(), expires_in: life.value },
  }),
);
</script>

<template>
  <FormDialog
    :title="t('keys.add.title')"
    :effect="t('keys.add.effect', { tenant: tenantName })"
    :action="t('keys.add.action')"
    :request="asked"
    :incomplete="scopes.length === 0"
  >
    <v-text-field v-model="name" :label="t('keys.add.name')" autocomplete="off" required />
    <fieldset class="border-0">
      <legend class="muted">{{ t('keys.rights') }}</legend>
      <v-checkbox
        v-for="scope in allScopes"
        :key="scope"
        v-model="scopes"
        :value="scope"
        :label="t(`keys.scopes.${scope}`)"
      />
    </fieldset>
    <Choice v-model="life" :label="t('keys.expires')" :items="lives" />
  </FormDialog>
</template>
