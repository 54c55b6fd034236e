<!-- Stands in place of whichever page was asked for, so that a link leads there after signing in. -->
<script setup lang="ts">
import { ref, shallowRef } from 'vue';
import { asApiError, type ApiError } from '@/api/client';
import Page from '../components/Page.vue';
import Panel from '../components/Panel.vue';
import Trouble from '../components/Trouble.vue';
import { useSession } from '../session';
import { t } from '../texts';
import Providers from './Providers.vue';

const session = useSession();
const key = ref('');
const name = ref('');
const password = ref('');
const busy = ref<'key' | 'password'>();
const keyTrouble = ref('');
const passwordTrouble = ref('');
const error = shallowRef<ApiError>();
const hasEnded = ref(session.trouble !== undefined);

function begin(way: 'key' | 'password'): void {
  busy.value = way;
  keyTrouble.value = passwordTrouble.value = '';
  error.value = undefined;
  hasEnded.value = false;
}

async function withKey(): Promise<void> {
  begin('key');
  const given = key.value.trim();
  key.value = '';
  if (/^[\x21-\x7e]+$/.test(given)) {
    await session.signInWithKey(given);
    if (session.trouble)
      keyTrouble.value = t(session.trouble.status === 403 ? 'frame.signIn.blindKey' : 'frame.signIn.unknownKey');
  } else keyTrouble.value = t('frame.signIn.badKey');
  busy.value = undefined;
}

async function withPassword(): Promise<void> {
  begin('password');
  try {
    await session.signInWithPassword(name.value.trim(), password.value);
    if (session.state === 'out') passwordTrouble.value = t('frame.signIn.noCookie');
  } catch (thrown) {
    if (asApiError(thrown).status === 401) passwordTrouble.value = t('frame.signIn.wrongPassword');
    else error.value = asApiError(thrown);
  }
  password.value = '';
  busy.value = undefined;
}
</script>

<template>
  <Page class="door" :title="t('frame.signIn.title')" :lead="t(hasEnded ? 'frame.signIn.ended' : 'frame.signIn.lead')">
    <Panel :title="t('frame.signIn.byName')">
      <form class="stack" @submit.prevent="withPassword">
        <v-text-field
          v-model="name"
          :label="t('frame.signIn.name')"
          autocomplete="username"
          autocapitalize="off"
          spellcheck="false"
          required
        />
        <v-text-field
          v-model="password"
          :label="t('frame.signIn.password')"
          type="password"
          autocomplete="current-password"
          :error-messages="passwordTrouble"
          required
        />
        <Trouble v-if="error" :error="error" />
        <v-btn type="submit" color="primary" :loading="busy === 'password'">{{ t('frame.signIn.title') }}</v-btn>
        <Providers />
      </form>
    </Panel>
    <Panel :title="t('frame.signIn.byKey')">
      <form class="stack" @submit.prevent="withKey">
        <v-text-field
          v-model="key"
          :label="t('frame.signIn.key')"
          type="password"
          autocomplete="off"
          :hint="t('frame.signIn.keyKept')"
          persistent-hint
          :error-messages="keyTrouble"
          required
        />
        <v-btn type="submit" variant="tonal" :loading="busy === 'key'">{{ t('frame.signIn.useKey') }}</v-btn>
      </form>
    </Panel>
  </Page>
</template>

<style scoped>
.door {
  max-width: 420px;
  margin: 4vh auto 0;
}
</style>
