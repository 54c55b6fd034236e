<script setup lang="ts">
import { mdiMenu } from '@mdi/js';
import { defineAsyncComponent, ref, watch, watchEffect } from 'vue';
import { useRoute } from 'vue-router';
import { useDisplay, useLocale, useTheme } from 'vuetify';
import { useLive } from '@/api/live';
import Empty from '../components/Empty.vue';
import Page from '../components/Page.vue';
import Trouble from '../components/Trouble.vue';
import { question } from '../dialogs';
import { preferences } from '../preferences';
import { useSession } from '../session';
import { t } from '../texts';
import { forgetVisited } from '../visited';
import Confirmation from './Confirmation.vue';
import Connection from './Connection.vue';
import Navigation from './Navigation.vue';
import Notice from './Notice.vue';
import Settings from './Settings.vue';

const SignIn = defineAsyncComponent(() => import('./SignIn.vue'));
const session = useSession();
const live = useLive();
const route = useRoute();
const theme = useTheme();
const locale = useLocale();
const { mdAndUp: isWide } = useDisplay();
const showsNavigation = ref(false);
const content = ref<HTMLElement>();
const icon = `${import.meta.env.BASE_URL}icon.svg`;

watch(
  () => preferences.theme,
  (name) => theme.change(name),
  { immediate: true },
);
watchEffect(() => (document.documentElement.style.colorScheme = theme.current.value.dark ? 'dark' : 'light'));
watchEffect(() => (document.documentElement.lang = locale.current.value = preferences.language));
watch([() => session.state, () => route.matched], ([state]) => state === 'out' && forgetVisited(), { immediate: true });
// Who goes by keys or by ear begins a new page at its top; tabs of one page leave the focus where it is.
watch(
  () => route.matched[0],
  (_page, before) => {
    showsNavigation.value = false;
    question.value?.cancel();
    if (before) content.value?.focus({ preventScroll: true });
  },
);
</script>

<template>
  <v-app>
    <v-app-bar flat border="b" height="52">
      <a href="#content" class="skip" @click.prevent="content?.focus()">{{ t('frame.skip') }}</a>
      <v-btn
        v-if="session.state === 'in' && !isWide"
        :icon="mdiMenu"
        variant="text"
        :aria-label="t('frame.navigation')"
        :aria-expanded="showsNavigation"
        @click="showsNavigation = !showsNavigation"
      />
      <router-link to="/" class="brand" :class="{ 'ml-5': isWide || session.state !== 'in' }">
        <img :src="icon" alt="" width="20" height="20" />Varpulis
      </router-link>
      <v-spacer />
      <Settings />
    </v-app-bar>
    <Navigation v-if="session.state === 'in'" v-model="showsNavigation" :permanent="isWide" />
    <v-main>
      <div id="content" ref="content" tabindex="-1" :class="{ unverified: live.isStale }">
        <Connection />
        <SignIn v-if="session.state === 'out'" />
        <Page v-else-if="session.state === 'failed'" :title="t('frame.noServer')">
          <Trouble :error="session.trouble!" :retry="session.identify" />
        </Page>
        <template v-else-if="session.state === 'in'">
          <router-view v-if="session.may(route.meta.right ?? 'read')" />
          <Page v-else :title="t('frame.forbidden')">
            <Empty
              :text="
                t(route.meta.right === 'server' ? 'frame.needsServer' : 'frame.needsRight', { right: route.meta.right })
              "
            />
          </Page>
        </template>
      </div>
    </v-main>
    <Confirmation />
    <Notice />
  </v-app>
</template>

<style scoped>
#content {
  max-width: 1500px;
  margin: 0 auto;
  padding: clamp(12px, 2.2vw, 28px);
  outline: none;
}
/* Stale data is never green. */
.unverified :deep(*) {
  --v-theme-success: var(--v-theme-secondary);
}
.v-main {
  min-width: 0;
  transition: none;
}
a.brand[href] {
  display: flex;
  align-items: center;
  gap: 8px;
  color: inherit;
  font-size: 1.05rem;
  font-weight: 600;
  text-decoration: none;
}
.skip {
  position: absolute;
  z-index: 1;
  top: -60px;
  left: 8px;
  padding: 8px;
  background: rgb(var(--v-theme-surface));
}
.skip:focus {
  top: 6px;
}
</style>
