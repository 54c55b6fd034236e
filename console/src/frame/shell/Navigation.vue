<!-- The pages that the reader may see. -->
<script setup lang="ts">
import { computed } from 'vue';
import { useRoute } from 'vue-router';
import { routes, sections } from '../router';
import { useSession } from '../session';
import { t } from '../texts';

defineProps<{ permanent: boolean }>();
const isOpen = defineModel<boolean>({ required: true });
const session = useSession();
const route = useRoute();

const groups = computed(() => {
  const entries = routes
    .flatMap(({ path, meta }) =>
      meta?.navigation && session.may(meta.right ?? 'read')
        ? [{ ...meta.navigation, path: path.replace(/\/:.*\?$/, ''), title: meta.title ?? path }]
        : [],
    )
    .sort((a, b) => a.order - b.order);
  return sections
    .map((section) => ({ section, entries: entries.filter((entry) => entry.section === section) }))
    .filter((group) => group.entries.length > 0);
});
const isHere = (path: string) => route.path === path || route.path.startsWith(`${path}/`);
</script>

<template>
  <v-navigation-drawer
    :model-value="permanent || isOpen"
    :permanent="permanent"
    :temporary="!permanent"
    :inert="!permanent && !isOpen"
    :aria-label="t('frame.navigation')"
    width="216"
    disable-route-watcher
    disable-resize-watcher
    touchless
    @update:model-value="isOpen = $event && !permanent"
    @keydown.esc="isOpen = false"
  >
    <div v-for="group in groups" :key="group.section" class="group">
      <p :id="`section-${group.section}`" class="muted">{{ t(`frame.sections.${group.section}`) }}</p>
      <ul :aria-labelledby="`section-${group.section}`">
        <li v-for="entry in group.entries" :key="entry.path">
          <router-link :to="entry.path" :aria-current="isHere(entry.path) ? 'page' : undefined" @click="isOpen = false">
            <v-icon :icon="entry.icon" size="20" />{{ t(entry.title) }}
          </router-link>
        </li>
      </ul>
    </div>
  </v-navigation-drawer>
</template>

<style scoped>
.group {
  padding: 14px 10px 0;
}
p {
  padding: 0 10px 4px;
  font-size: 0.75rem;
  font-weight: 600;
}
ul {
  list-style: none;
}
li a[href] {
  display: flex;
  align-items: center;
  gap: 12px;
  padding: 8px 10px;
  border-radius: 6px;
  color: inherit;
  text-decoration: none;
}
li a:hover {
  background: rgb(var(--v-theme-surface-light));
}
li a[aria-current='page'] {
  background: rgba(var(--v-theme-primary), 0.12);
  color: rgb(var(--v-theme-primary));
  font-weight: 600;
}
</style>
