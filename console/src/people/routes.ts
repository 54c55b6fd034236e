import { mdiAccountMultipleOutline } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/people',
    component: () => import('./PeoplePage.vue'),
    meta: {
      title: 'people.titles.page',
      right: 'admin',
      texts: ['controls'],
      navigation: { icon: mdiAccountMultipleOutline, section: 'administer', order: 20 },
    },
  },
] satisfies RouteRecordRaw[];
