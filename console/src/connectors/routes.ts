import { mdiPowerPlugOutline } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/connectors',
    component: () => import('./ConnectorsPage.vue'),
    meta: {
      title: 'connectors.titles.page',
      texts: ['controls'],
      navigation: { icon: mdiPowerPlugOutline, section: 'operate', order: 20 },
    },
  },
] satisfies RouteRecordRaw[];
