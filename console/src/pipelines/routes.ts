import { mdiSitemapOutline } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';

export default [
  {
    path: '/pipelines',
    component: () => import('./PipelinesPage.vue'),
    meta: {
      title: 'pipelines.titles.list',
      texts: ['controls'],
      navigation: { icon: mdiSitemapOutline, section: 'operate', order: 10 },
    },
  },
  {
    path: '/pipelines/:id/:tab(state|connectors|letters|checkpoints|verify|partitions|versions)?',
    component: () => import('./PipelinePage.vue'),
    props: true,
    meta: { title: 'pipelines.titles.one', texts: ['controls', 'connectors', 'letters', 'shift'] },
  },
] satisfies RouteRecordRaw[];
