import { computed, onScopeDispose, shallowReactive, watch } from 'vue';
import { asApiError, send, type ApiError, type ApiRequest } from './client';

export interface Asked<T> {
  data: T | undefined;
  error: ApiError | undefined;
  loading: boolean;
  request: ApiRequest<T> | undefined;
  /** Asks again, and keeps `data` meanwhile. Calls during a request lead to one more after it. */
  reload(): Promise<void>;
}

/** The answer to a request, asked for anew whenever the request changes. Without a request nothing is asked. */
export function useAnswer<T>(make: () => ApiRequest<T> | null | undefined): Asked<T> {
  const wanted = computed(() => make() ?? undefined);
  let control = new AbortController();
  let underWay: Promise<void> | undefined;
  let isStale = false;

  async function ask(request: ApiRequest<T>, signal: AbortSignal): Promise<void> {
    asked.loading = true;
    do {
      isStale = false;
      const outcome = await send(request, signal).then(
        (data) => ({ data, error: undefined }),
        (thrown) => ({ error: asApiError(thrown) }),
      );
      if (signal.aborted) return;
      Object.assign(asked, outcome);
    } while (isStale);
    asked.loading = false;
    underWay = undefined;
  }

  const asked: Asked<T> = shallowReactive({
    data: undefined,
    error: undefined,
    loading: false,
    request: undefined,
    async reload() {
      isStale = true;
      if (asked.request) await (underWay ??= ask(asked.request, control.signal));
    },
  });

  watch(
    () => JSON.stringify(wanted.value),
    () => {
      control.abort();
      control = new AbortController();
      underWay = undefined;
      Object.assign(asked, { data: undefined, error: undefined, loading: false, request: wanted.value });
      void asked.reload();
    },
    { immediate: true },
  );
  onScopeDispose(() => control.abort());
  return asked;
}
