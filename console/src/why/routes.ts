import { mdiHelpCircleOutline, mdiReplay } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/why',
    component: () => import('./WhyPage.vue'),
    meta: {
      title: 'why.titles.why',
      right: 'read',
      texts: ['rules'],
      navigation: { icon: mdiHelpCircleOutline, section: 'watch', order: 30 },
    },
  },
  {
    path: '/replay',
    component: () => import('./replay/ReplayPage.vue'),
    meta: {
      title: 'why.titles.replay',
      right: 'read',
      texts: ['rules'],
      navigation: { icon: mdiReplay, section: 'watch', order: 40 },
    },
  },
] satisfies RouteRecordRaw[];
