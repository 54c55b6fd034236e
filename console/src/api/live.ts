// The one stream by which the server tells a tab of changes. Browsers have six connections to a server for all their
// tabs, so a hidden tab gives its own back.
import { defineStore } from 'pinia';
import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue';
import { asApiError, open, request, send, type ApiError } from './client';
import { connectionDeadline, useHeartbeat } from './heartbeat';
import { parseJson } from './json';
import { serverEvents } from './server-events';
import type { Overview, PipelineOverview } from './types';

const retryMsMin = 1000;
const retryMsMax = 10_000;

export const useLive = defineStore('live', () => {
  const overview = shallowRef<Overview>();
  /** Of the pipeline that a page has named with `useLivePipeline`. */
  const pipeline = shallowRef<PipelineOverview>();
  const pipelineId = ref('');
  /** Counts what the server has told, at most once a second: watch it to ask for something again. */
  const tick = ref(0);
  /** Why what is shown may be old. */
  const trouble = shallowRef<ApiError>();
  const heartbeat = useHeartbeat();
  /** Nothing may be shown as healthy while this is true. */
  const isStale = computed(() => heartbeat.isOverdue.value || trouble.value !== undefined);
  const isWanted = ref(false);
  const isVisible = ref(!document.hidden);
  document.addEventListener('visibilitychange', () => (isVisible.value = !document.hidden));

  function take(name: string, body: unknown): void {
    heartbeat.beat();
    if (name === 'pipeline') pipeline.value = body as PipelineOverview;
    if (name !== 'overview') return;
    overview.value = body as Overview;
    tick.value++;
    const { programs, pagination } = overview.value;
    if (!pagination.has_more && !programs.some(({ id }) => id === pipelineId.value)) pipeline.value = undefined;
  }

  async function follow(signal: AbortSignal): Promise<void> {
    let named = pipelineId.value;
    for (let retryMs = retryMsMin; !signal.aborted; retryMs = Math.min(2 * retryMs, retryMsMax)) {
      const deadline = connectionDeadline(signal);
      try {
        const url = `/api/v1/live${named ? `?pipeline=${encodeURIComponent(named)}` : ''}`;
        for await (const { name, data } of serverEvents(await open({ method: 'get', url }, deadline.signal))) {
          if (signal.aborted) return;
          deadline.extend();
          take(name, parseJson(data));
          trouble.value = undefined;
          retryMs = retryMsMin;
        }
      } catch (thrown) {
        if (signal.aborted) return;
        const error = asApiError(thrown);
        if (error.status === 404 && named) {
          // The pipeline is gone, which its page says; the others are still of interest.
          named = '';
          pipeline.value = undefined;
          continue;
        }
        trouble.value = error;
        // A server that has no room for one more stream may still answer.
        const once =
          error.status > 0 && (await send(request('get', '/api/v1/overview'), deadline.signal).catch(() => null));
        if (once) take('overview', once);
      } finally {
        deadline.end();
      }
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
  }

  watch([isWanted, isVisible, pipelineId], (_now, _before, onCleanup) => {
    if (!isWanted.value) heartbeat.stop();
    else if (heartbeat.heardAt.value === undefined) heartbeat.beat();
    else heartbeat.check();
    if (!isWanted.value) overview.value = trouble.value = undefined;
    if (!isWanted.value || pipeline.value?.program.id !== pipelineId.value) pipeline.value = undefined;
    if (!isWanted.value || !isVisible.value) return;
    const control = new AbortController();
    onCleanup(() => control.abort());
    void follow(control.signal);
  });

  return { overview, pipeline, pipelineId, tick, trouble, isStale, heardAt: heartbeat.heardAt, isVisible, isWanted };
});

let namer: symbol | undefined;

/** The details of one pipeline, live for as long as the calling component is there. One component at a time. */
export function useLivePipeline(id: () => string | undefined) {
  const live = useLive();
  const self = Symbol();
  watch(
    id,
    (now) => {
      namer = self;
      live.pipelineId = now ?? '';
    },
    { immediate: true },
  );
  onScopeDispose(() => {
    if (namer === self) live.pipelineId = '';
  });
  return computed(() => (live.pipeline?.program.id === id() ? live.pipeline : undefined));
}
