// The address is the state of a page: a link shows a colleague the same.
import { computed, shallowReactive, type WritableComputedRef } from 'vue';
import { router } from './router';

/** Changes on their way into the address, which takes a moment: those made meanwhile must not undo each other. */
const pending = shallowReactive(new Map<string, string>());

/** Changes members of the query; an empty one is removed. With `push` the browser's Back undoes it. */
export async function setQuery(changes: Record<string, string | null | undefined>, push = false): Promise<void> {
  for (const [name, value] of Object.entries(changes)) pending.set(name, value ?? '');
  const written = new Map(pending);
  const { path, query, hash } = router.currentRoute.value;
  const members = Object.entries({ ...query, ...Object.fromEntries(written) }).filter(([, value]) => value !== '');
  const failure = await router[push ? 'push' : 'replace']({ path, hash, query: Object.fromEntries(members) });
  const isOvertaken = failure && [...pending].some(([name, value]) => written.get(name) !== value);
  if (isOvertaken) return;
  for (const [name, value] of written) if (pending.get(name) === value) pending.delete(name);
}

/** A member of the query as a variable, for `v-model`. It is not in the address while it is `fallback`. */
export function useQuery(name: string, fallback = ''): WritableComputedRef<string, string | null | undefined> {
  return computed({
    get: () => (pending.get(name) ?? [router.currentRoute.value.query[name]].flat()[0]) || fallback,
    set: (value: string | null | undefined) => void setQuery({ [name]: value === fallback ? '' : value }),
  });
}
