import { request, send } from '@/api/client';
import { t } from '@/frame/texts';
import type { GroupSearch, Search } from './alert';

const limit = 1000;

/** Table or CSV columns that are named after members of the API's objects. */
export const columnsOf = (...names: string[]) => names.map((name) => ({ name, title: t(`alerts.columns.${name}`) }));

export async function* alertPages(search: Search, signal: AbortSignal) {
  let before: string | undefined;
  do {
    const page = await send(request('get', '/api/v1/alerts', { query: { ...search, before, limit } }), signal);
    yield page.alerts;
    before = page.next ?? undefined;
  } while (before);
}

export async function* groupPages(search: GroupSearch, signal: AbortSignal) {
  let before: string | undefined;
  do {
    const page = await send(request('get', '/api/v1/alert-groups', { query: { ...search, before, limit } }), signal);
    yield page.groups;
    before = page.next ?? undefined;
  } while (before);
}
