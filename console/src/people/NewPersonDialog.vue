<script setup lang="ts">
import { computed, ref } from 'vue';
import { request } from '@/api/client';
import FormDialog from '@/controls/FormDialog.vue';
import Choice from '@/frame/components/Choice.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import RoleChoice from './RoleChoice.vue';

defineProps<{ tenants: { value: string; title: string }[] }>();
const session = useSession();
const name = ref('');
const email = ref('');
const password = ref('');
const role = ref('viewer');
/** Empty: the server as a whole. */
const tenant = ref(session.me?.org_id ?? '');

const asked = computed(() =>
  request('post', '/auth/users', {
    body: {
      username: name.value.trim(),
      password: password.value,
      email: email.value.trim() || undefined,
      role: role.value,
      org_id: tenant.value || undefined,
    },
  }),
);
const effect = computed(() => {
  const administersServer = tenant.value === '' && role.value === 'admin';
  const sentences = [t('people.add.effect'), t(`people.roles.${administersServer ? 'server' : role.value}.may`)];
  return [...sentences, ...(session.kind === 'open' ? [t('people.add.closesServer')] : [])].join(' ');
});
</script>

<template>
  <FormDialog
    :title="t('people.add.title')"
    :effect="effect"
    :action="t('people.add.action')"
    :request="asked"
    :unshown="['password']"
  >
    <v-text-field v-model="name" :label="t('people.name')" autocomplete="off" spellcheck="false" required />
    <v-text-field v-model="email" type="email" :label="t('people.email')" autocomplete="off" />
    <v-text-field
      v-model="password"
      type="password"
      :label="t('people.password')"
      autocomplete="new-password"
      required
    />
    <RoleChoice v-model="role" />
    <Choice
      v-if="session.may('server')"
      v-model="tenant"
      :label="t('controls.tenant')"
      :items="[...tenants, { value: '', title: t('people.wholeServer') }]"
    />
  </FormDialog>
</template>
