<!-- A button for each provider of accounts that the server is set up for. -->
<script setup lang="ts">
import { reactive } from 'vue';
import { router } from '../router';
import { keepWayBack } from '../way-back';
import { t } from '../texts';

const providers = ['oidc', 'github'] as const;
const offered = reactive({ oidc: false, github: false });

// The server sends a browser on to a provider that it has, and refuses otherwise. Nothing follows it there yet.
for (const name of providers) {
  fetch(`/auth/${name}`, { redirect: 'manual', credentials: 'omit' }).then(
    (response) => (offered[name] = response.type === 'opaqueredirect'),
    () => undefined,
  );
}
</script>

<template>
  <template v-for="name in providers" :key="name">
    <v-btn
      v-if="offered[name]"
      variant="tonal"
      :href="`/auth/${name}`"
      @click="keepWayBack(router.currentRoute.value.fullPath)"
    >
      {{ t(`frame.signIn.${name}`) }}
    </v-btn>
  </template>
</template>
