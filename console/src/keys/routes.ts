import { mdiKeyOutline } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/keys',
    component: () => import('./KeysPage.vue'),
    meta: {
      title: 'keys.titles.page',
      right: 'admin',
      texts: ['controls'],
      navigation: { icon: mdiKeyOutline, section: 'administer', order: 30 },
    },
  },
] satisfies RouteRecordRaw[];
