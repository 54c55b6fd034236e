import { mdiBellOutline } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/alerts',
    component: () => import('./AlertsPage.vue'),
    meta: {
      title: 'alerts.titles.list',
      texts: ['controls'],
      navigation: { icon: mdiBellOutline, section: 'watch', order: 20 },
    },
  },
  {
    path: '/alerts/groups',
    component: () => import('./GroupsPage.vue'),
    meta: { title: 'alerts.titles.groups', texts: ['controls'] },
  },
  {
    path: '/alerts/silences',
    component: () => import('./SilencesPage.vue'),
    meta: { title: 'alerts.titles.silences', texts: ['controls'] },
  },
  {
    path: '/alerts/:id',
    component: () => import('./AlertPage.vue'),
    props: true,
    meta: { title: 'alerts.titles.one', texts: ['controls'] },
  },
] satisfies RouteRecordRaw[];
