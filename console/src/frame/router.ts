// The pages of all subjects: each folder of `src` names its own in `routes.ts`.
import { shallowRef } from 'vue';
import { createRouter, createWebHistory, type RouteRecordRaw } from 'vue-router';
import type { Right } from './session';
import { loadTexts } from './texts';
import { takeWayBack } from './way-back';

export const sections = ['watch', 'build', 'operate', 'administer'] as const;

declare module 'vue-router' {
  interface RouteMeta {
    /** The key of a text below `titles` of its subject, such as `alerts.titles.list`. */
    title?: string;
    /** Without it the page is neither offered nor shown. */
    right?: Right;
    /** Its entry in the navigation; `icon` is a path of `@mdi/js`. */
    navigation?: { icon: string; section: (typeof sections)[number]; order: number };
    /** Other subjects whose texts it needs. */
    texts?: string[];
  }
}

const subjects = import.meta.glob<RouteRecordRaw[]>('/src/*/routes.ts', { import: 'default', eager: true });

export const routes = Object.entries(subjects).flatMap(([file, own]) =>
  own.map((route) => ({
    ...route,
    meta: { ...route.meta, texts: [file.split('/')[2], ...(route.meta?.texts ?? [])] },
  })),
) as RouteRecordRaw[];

export const router = createRouter({
  history: createWebHistory(import.meta.env.BASE_URL),
  routes,
  scrollBehavior: (to, from, saved) => saved ?? (to.path === from.path ? false : { top: 0 }),
});

/** The address of a page whose files did not come: the server is away, or has a newer console by now. */
export const unloaded = shallowRef<string>();

router.beforeEach(() => takeWayBack() ?? true);

let texts: Promise<void> | undefined;
// Texts load beside the code of their page, not after it.
router.beforeEach((to) => {
  texts = loadTexts(...to.matched.flatMap((route) => route.meta.texts ?? []));
  texts.catch(() => undefined); // told where it is awaited
});
router.beforeResolve(() => texts);
router.onError((_error, to) => (unloaded.value = router.resolve(to).href));
router.afterEach(() => (unloaded.value = undefined));
