import { mdiPulse } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';
import ShiftPage from './ShiftPage.vue';

export default [
  {
    path: '/',
    component: ShiftPage, // the first view: not loaded lazily
    meta: { title: 'shift.titles.shift', navigation: { icon: mdiPulse, section: 'watch', order: 10 } },
  },
] satisfies RouteRecordRaw[];
