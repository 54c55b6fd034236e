<script setup lang="ts">
import { computed, ref } from 'vue';
import { request } from '@/api/client';
import type { Shape } from '@/api/types';
import FormDialog from '@/controls/FormDialog.vue';
import { useSession } from '@/frame/session';
import { t } from '@/frame/texts';
import RoleChoice from './RoleChoice.vue';

const props = defineProps<{ person: Shape<'User'> }>();
const session = useSession();
const role = ref(props.person.role);
const password = ref('');
const asked = computed(() =>
  request('put', '/auth/users/{id}', {
    path: { id: props.person.id },
    body: { role: role.value, password: password.value || undefined },
  }),
);
const effect = computed(() => {
  // The server does not tell people of the server as a whole from those of its own tenant.
  const mayGetServer = role.value === 'admin' && session.may('server') && props.person.org_id === session.me?.org_id;
  return [
    t('people.change.effect'),
    t(`people.roles.${role.value}.may`),
    ...(mayGetServer ? [t('people.change.perhapsServer')] : []),
    ...(password.value ? [t('people.change.endsSessions')] : []),
  ].join(' ');
});
</script>

<template>
  <FormDialog
    :title="t('people.change.title', { name: person.username })"
    :effect="effect"
    :action="t('people.change.action')"
    :request="asked"
    :unshown="['password']"
    :incomplete="role === person.role && !password"
  >
    <RoleChoice v-model="role" />
    <v-text-field v-model="password" type="password" :label="t('people.newPassword')" autocomplete="new-password" />
  </FormDialog>
</template>
