import type { RouteRecordRaw } from 'vue-router';

/** Addresses of the earlier web interface, which people may have bookmarked. `/cluster`, `/connectors` and `/pipelines` stay. */
const bookmarks: RouteRecordRaw[] = [
  { path: '/editor', redirect: { path: '/rules', query: {} } },
  { path: '/scenarios/:name(.*)*', redirect: () => '/rules' },
  { path: '/monitoring', redirect: '/alerts' },
  { path: '/metrics', redirect: '/pipelines' },
  { path: '/models', redirect: '/cluster' },
  { path: '/settings', redirect: '/' },
  { path: '/login', redirect: '/' },
];

export default [
  ...bookmarks,
  {
    path: '/:unknown(.*)*',
    component: () => import('./shell/NotFoundPage.vue'),
    meta: { title: 'frame.titles.notFound' },
  },
] satisfies RouteRecordRaw[];
