import { mdiBellOutline } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/alerts',
    component: () => import('./AlertsPage.vue'),
    meta: { title: 'alerts.titles.list', navigation: { icon: mdiBellOutline, section: 'watch', order: 20 } },
  },
  {
    path: '/alerts/:id',
    component: () => import('./AlertPage.vue'),
    props: true,
    meta: { title: 'alerts.titles.one' },
  },
] satisfies RouteRecordRaw[];
