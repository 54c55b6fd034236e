import { mdiServerNetwork } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/cluster',
    component: () => import('./ClusterPage.vue'),
    meta: {
      title: 'cluster.titles.page',
      right: 'read',
      texts: ['controls'],
      navigation: { icon: mdiServerNetwork, section: 'operate', order: 30 },
    },
  },
] satisfies RouteRecordRaw[];
