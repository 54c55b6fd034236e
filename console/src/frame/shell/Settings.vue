<!-- The right end of the bar: the zone of all times, and who reads in which language and colours. -->
<script setup lang="ts">
import { mdiAccountCircleOutline, mdiClockOutline, mdiLogout } from '@mdi/js';
import { computed, ref, shallowRef } from 'vue';
import { asApiError, type ApiError } from '@/api/client';
import Choice from '../components/Choice.vue';
import Trouble from '../components/Trouble.vue';
import { languages, preferences, themes, type Language } from '../preferences';
import { useSession } from '../session';
import { chooseLanguage, t } from '../texts';
import { ownZone, zone, zoneName } from '../time';

const session = useSession();
const isOpen = ref(false);
const error = shallowRef<ApiError>();
const fail = (thrown: unknown) => (error.value = asApiError(thrown));
const role = computed(() => {
  if (session.may('server')) return t('frame.roles.server');
  if (session.may('admin')) return t('frame.roles.admin');
  if (session.may('deploy')) return t('frame.roles.operator');
  return t(session.may('inject') ? 'frame.roles.sender' : 'frame.roles.viewer');
});

/** A server that serves everybody may know people, too. */
function askForName(): void {
  isOpen.value = false;
  session.shutOut(undefined);
}
</script>

<template>
  <v-btn
    variant="text"
    :prepend-icon="mdiClockOutline"
    :title="t('frame.switchZone', { zone: preferences.utc ? ownZone : 'UTC' })"
    data-test="zone"
    @click="preferences.utc = !preferences.utc"
  >
    <span class="d-none d-sm-inline">{{ zone() }}</span>
    <span class="d-sm-none">{{ zoneName(Date.now()) }}</span>
  </v-btn>
  <v-menu v-model="isOpen" :close-on-content-click="false" location="bottom end">
    <template #activator="{ props }">
      <v-btn
        v-bind="props"
        :icon="mdiAccountCircleOutline"
        variant="text"
        aria-haspopup="dialog"
        :aria-label="t('frame.settings')"
        data-test="settings"
      />
    </template>
    <div class="settings stack" role="dialog" :aria-label="t('frame.settings')">
      <div v-if="session.me">
        <b>{{ t(`frame.callers.${session.kind}`, { name: session.me.display_name }) }}</b>
        <p class="muted">{{ role }}</p>
      </div>
      <Choice
        :label="t('frame.language')"
        :items="Object.entries(languages).map(([value, title]) => ({ value, title }))"
        :model-value="preferences.language"
        @update:model-value="chooseLanguage($event as Language).catch(fail)"
      />
      <Choice
        :label="t('frame.theme')"
        :items="themes.map((value) => ({ value, title: t(`frame.themes.${value}`) }))"
        :model-value="preferences.theme"
        @update:model-value="preferences.theme = $event as typeof preferences.theme"
      />
      <v-btn
        v-if="session.me && session.kind !== 'open'"
        variant="tonal"
        :prepend-icon="mdiLogout"
        @click="session.signOut().catch(fail)"
      >
        {{ t(session.kind === 'key' ? 'frame.forgetKey' : 'frame.signOut') }}
      </v-btn>
      <v-btn v-else-if="session.me" variant="tonal" @click="askForName">{{ t('frame.signIn.title') }}</v-btn>
      <Trouble v-if="error" :error="error" />
    </div>
  </v-menu>
</template>

<style scoped>
.settings {
  width: 280px;
  padding: 20px 16px 16px;
  border: 1px solid var(--line);
  border-radius: 10px;
  background: rgb(var(--v-theme-surface));
  box-shadow: 0 6px 24px rgba(0, 0, 0, 0.18);
  overflow-wrap: anywhere;
}
</style>
