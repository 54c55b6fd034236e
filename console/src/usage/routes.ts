import { mdiGauge } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/usage',
    component: () => import('./UsagePage.vue'),
    meta: {
      title: 'usage.titles.page',
      right: 'read',
      texts: ['controls'],
      navigation: { icon: mdiGauge, section: 'operate', order: 40 },
    },
  },
] satisfies RouteRecordRaw[];
