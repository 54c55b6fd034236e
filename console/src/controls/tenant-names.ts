import { computed } from 'vue';
import { useAnswer } from '@/api/answer';
import { request } from '@/api/client';
import { useSession } from '@/frame/session';

const tenantsMax = 1000;

/** The tenants that the reader looks after. Those beyond the first thousand go by their ids. */
export function useTenantNames() {
  const session = useSession();
  const asked = useAnswer(() =>
    session.may('admin') ? request('get', '/api/v1/orgs', { query: { limit: tenantsMax } }) : null,
  );
  const names = computed(() => new Map(asked.data?.orgs.map(({ id, name }) => [id, name])));
  return {
    choices: computed(() => [...names.value].map(([value, title]) => ({ value, title }))),
    nameOf: (id: string): string => names.value.get(id) ?? id,
  };
}
