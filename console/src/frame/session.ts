// Who uses this tab, and what they may do.
import { defineStore } from 'pinia';
import { computed, ref, shallowRef, watch } from 'vue';
import { api, asApiError, open, request, type ApiError } from '@/api/client';
import { credentials, keepKey } from '@/api/credentials';
import { useLive } from '@/api/live';
import type { Answer } from '@/api/types';
import { forgetVisited } from './visited';

/** The rights of the API in a tenant, and `server` for those who look after all tenants. */
export type Right = 'read' | 'inject' | 'deploy' | 'admin' | 'server';

export const useSession = defineStore('session', () => {
  const live = useLive();
  const state = ref<'asking' | 'out' | 'in' | 'failed'>('asking');
  const me = shallowRef<Answer<'get', '/api/v1/me'>>();
  const administersServer = ref(false);
  /** Why the state is `out` or `failed`, where that is worth telling. */
  const trouble = shallowRef<ApiError>();
  /** `open`: the server asks for no key. */
  const kind = computed(() => (credentials.key ? 'key' : me.value?.role ? 'person' : 'open'));

  function may(right: Right): boolean {
    if (right === 'server') return administersServer.value;
    const scopes = me.value?.scopes.split(',').map((scope) => scope.trim()) ?? [];
    return scopes.includes('*') || scopes.includes(right);
  }

  /** `/me` does not tell; a route of the administration does. */
  function askAdministration(): Promise<boolean> {
    const headers: Record<string, string> = credentials.key ? { 'x-admin-key': credentials.key } : {};
    return open(request('get', '/api/v1/tenants', { query: { limit: 1 } }), undefined, headers).then(
      () => true,
      () => false,
    );
  }

  function shutOut(cause: ApiError | undefined): void {
    keepKey('');
    me.value = undefined;
    administersServer.value = live.isWanted = false;
    trouble.value = cause;
    state.value = 'out';
  }

  async function identify(): Promise<void> {
    try {
      me.value = await api.get('/api/v1/me');
      live.isWanted = true;
      administersServer.value = may('admin') && kind.value !== 'open' && (await askAdministration());
      credentials.isServerKey = administersServer.value && kind.value === 'key';
      trouble.value = undefined;
      state.value = 'in';
    } catch (thrown) {
      const error = asApiError(thrown);
      if (error.status === 401 || error.status === 403) return shutOut(credentials.key ? error : undefined);
      trouble.value = error;
      state.value = 'failed';
    }
  }

  async function signInWithKey(key: string): Promise<void> {
    keepKey(key);
    await identify();
  }

  async function signInWithPassword(username: string, password: string): Promise<void> {
    keepKey('');
    await api.post('/auth/login', { body: { username, password } });
    await identify();
  }

  /** Loads the page anew, so that nothing of the tenant stays in its memory. */
  async function signOut(): Promise<void> {
    if (kind.value === 'person') await api.post('/auth/logout');
    keepKey('');
    addEventListener('pagehide', forgetVisited); // the router saves them once more as the page goes
    location.assign(import.meta.env.BASE_URL);
  }

  watch(
    () => credentials.refusal,
    (refusal) => state.value === 'in' && shutOut(asApiError(refusal)),
  );

  return { state, me, kind, trouble, may, identify, shutOut, signInWithKey, signInWithPassword, signOut };
});
