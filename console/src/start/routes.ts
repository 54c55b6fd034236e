import { mdiCompassOutline } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/start',
    component: () => import('./StartPage.vue'),
    meta: {
      title: 'start.titles.page',
      right: 'read',
      texts: ['controls', 'rules', 'shift'],
      navigation: { icon: mdiCompassOutline, section: 'build', order: 5 },
    },
  },
] satisfies RouteRecordRaw[];
