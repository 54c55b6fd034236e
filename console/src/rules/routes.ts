import { mdiCodeBraces } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/rules',
    component: () => import('./RulesPage.vue'),
    meta: {
      title: 'rules.titles.list',
      right: 'read',
      navigation: { icon: mdiCodeBraces, section: 'build', order: 10 },
    },
  },
  {
    // The id `new` is a pipeline that is not deployed yet.
    path: '/rules/:id',
    component: () => import('./EditorPage.vue'),
    props: true,
    meta: { title: 'rules.titles.editor', right: 'read', texts: ['controls'] },
  },
  {
    path: '/rules/:id/versions',
    component: () => import('./versions/VersionsPage.vue'),
    props: true,
    meta: { title: 'rules.titles.versions', right: 'read' },
  },
] satisfies RouteRecordRaw[];
