import { mdiHelpCircleOutline, mdiReplay, mdiTuneVariant } from '@mdi/js';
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
      texts: ['rules', 'controls'],
      navigation: { icon: mdiReplay, section: 'watch', order: 40 },
    },
  },
  {
    path: '/backtest',
    component: () => import('./backtest/BacktestPage.vue'),
    meta: {
      title: 'why.titles.backtest',
      right: 'read',
      texts: ['rules', 'controls'],
      navigation: { icon: mdiTuneVariant, section: 'build', order: 30 },
    },
  },
] satisfies RouteRecordRaw[];
