import { mdiHistory } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/audit',
    component: () => import('./AuditPage.vue'),
    meta: {
      title: 'audit.titles.page',
      right: 'admin',
      texts: ['controls'],
      navigation: { icon: mdiHistory, section: 'administer', order: 40 },
    },
  },
] satisfies RouteRecordRaw[];
