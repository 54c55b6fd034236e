import { mdiPulse } from '@mdi/js';
import type { RouteRecordRaw } from 'vue-router';
import ShiftPage from './ShiftPage.vue';

export default [
  {
    path: '/',
    component: ShiftPage, // the first view: not loaded lazily
    // The page that a server without a console shows at `/` names an open pipeline so.
    beforeEnter: ({ hash }) => (/^#[0-9a-f-]{36}$/.test(hash) ? { path: '/', query: { open: hash.slice(1) } } : true),
    meta: {
      title: 'shift.titles.shift',
      texts: ['alerts', 'controls'],
      navigation: { icon: mdiPulse, section: 'watch', order: 10 },
    },
  },
] satisfies RouteRecordRaw[];
