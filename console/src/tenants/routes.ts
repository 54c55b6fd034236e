import { mdiDomain } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/tenants',
    component: () => import('./TenantsPage.vue'),
    meta: {
      title: 'tenants.titles.page',
      right: 'server',
      texts: ['controls'],
      navigation: { icon: mdiDomain, section: 'administer', order: 10 },
    },
  },
] satisfies RouteRecordRaw[];
