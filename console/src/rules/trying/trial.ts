// Asking the server about a program while it is being typed.
import { onScopeDispose, shallowReactive, watch } from 'vue';
import type { Asked } from '@/api/answer';
import { asApiError, send, type ApiRequest } from '@/api/client';
import type { Answer } from '@/api/types';
import { t } from '@/frame/texts';
import { isTable, linesOf } from './sample';

export type Run = Answer<'post', '/api/v1/sandbox/run'>;

const pauseMs = 350;

/**
 * As `useAnswer`, but it waits for a pause, keeps the last answer meanwhile, and has one request under way at most:
 * the server runs each to its end.
 */
export function useTrial<T>(make: () => ApiRequest<T>): Asked<T> {
  const control = new AbortController();
  let pause: number | undefined;
  let isUnderWay = false;

  const asked: Asked<T> = shallowReactive({
    data: undefined,
    error: undefined,
    loading: true,
    request: undefined,
    async reload() {
      pause = undefined;
      if (isUnderWay) return;
      isUnderWay = asked.loading = true;
      const request = asked.request!;
      const outcome = await send(request, control.signal).then(
        (data) => ({ data, error: undefined }),
        (thrown) => ({ data: undefined, error: asApiError(thrown) }),
      );
      isUnderWay = false;
      if (request === asked.request) Object.assign(asked, outcome, { loading: false });
      else if (pause === undefined && !control.signal.aborted) await asked.reload();
    },
  });

  watch(
    make,
    (request, before) => {
      Object.assign(asked, { request, loading: true });
      clearTimeout(pause);
      pause = window.setTimeout(asked.reload, before ? pauseMs : 0);
    },
    { immediate: true },
  );
  onScopeDispose(() => {
    clearTimeout(pause);
    control.abort();
  });
  return asked;
}

/** For a panel's command: with words in place of more events than a command line holds. */
export function withoutBulk(request: ApiRequest | undefined): ApiRequest[] {
  if (!request) return [];
  const body = request.body as { events?: string };
  if (!body.events || body.events.length < 20_000) return [request];
  const events = isTable(body.events)
    ? t('rules.sample.fileInCommand')
    : t('rules.sample.inCommand', { count: linesOf(body.events).length });
  return [{ ...request, body: { ...body, events } }];
}
