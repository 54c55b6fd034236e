// The alerts that a search finds, the last stored first: newer ones come by themselves, older ones on demand.
import { computed, onScopeDispose, shallowReactive, watch } from 'vue';
import { asApiError, request, send, type ApiError } from '@/api/client';
import { useLive } from '@/api/live';
import { rowOf, type Kept, type Row, type Search } from './alert';

const pageRows = 1000;
/** A row takes some hundred bytes, and browsers make no element higher than about 17 million pixels. */
export const rowsMax = 200_000;

export interface FeedState {
  /** Nothing until the first answer. */
  rows: Row[] | undefined;
  /** Where older ones go on. */
  next: string | undefined;
  kept: Kept | undefined;
  /** The tenant's newest alert when newer ones were last asked for. */
  askedUpTo: string | undefined;
  /** The overview's `alerts_revision` when the states of the rows were read. */
  revision?: number;
}

export interface FeedOptions {
  search(): Search;
  /** How many are asked for at first, and stay when newer ones come: memory does not grow with a busy server. */
  liveRows: number;
  /** While the reader is busy with the list, nothing moves in it. */
  isHeld(): boolean;
  /** Of an earlier visit, for the first search. */
  restored?: FeedState;
}

export function useFeed({ search, liveRows, isHeld, restored }: FeedOptions) {
  const live = useLive();
  const newest = () => live.overview?.newest_alert ?? undefined;
  const revision = () => live.overview?.alerts_revision;
  const blank: FeedState = { rows: undefined, next: undefined, kept: undefined, askedUpTo: undefined };
  const feed = shallowReactive({
    ...(restored ?? blank),
    error: undefined as ApiError | undefined,
    isBusy: false,
    /** There are newer ones, which wait until the list is let go. */
    hasNewer: false,
  });
  let control = new AbortController();
  let olderWanted = 0;
  let refreshPause: ReturnType<typeof setTimeout> | undefined;
  const isOutdated = computed(() => feed.rows !== undefined && feed.revision !== revision());

  const requestOf = (more: { before?: string; after?: string; limit: number }) =>
    request('get', '/api/v1/alerts', { query: { ...search(), ...more } });

  async function ask(more: Parameters<typeof requestOf>[0]) {
    const { signal } = control;
    const page = await send(requestOf(more), signal);
    signal.throwIfAborted();
    feed.kept = page.kept;
    return { rows: page.alerts.map(rowOf), next: page.next ?? undefined };
  }

  async function loadFirst(): Promise<void> {
    const asOf = { askedUpTo: newest(), revision: revision(), hasNewer: false };
    Object.assign(feed, await ask({ limit: liveRows }), asOf);
  }

  /** Reads the first rows again for their states. The pause limits what a slow search costs a busy server. */
  async function refresh(): Promise<void> {
    const asOf = { askedUpTo: newest(), revision: revision(), hasNewer: false };
    const begun = performance.now();
    let { rows, next } = await ask({ limit: liveRows });
    while (next !== undefined && rows.length < liveRows) {
      const page = await ask({ before: next, limit: liveRows - rows.length });
      [rows, next] = [rows.concat(page.rows), page.next];
    }
    if (!isHeld()) Object.assign(feed, { rows, next }, asOf);
    const pauseMs = Math.min(15_000, 1000 + 10 * (performance.now() - begun));
    refreshPause = setTimeout(() => {
      refreshPause = undefined;
      void catchUp();
    }, pauseMs);
  }

  async function loadNewer(rows: Row[]): Promise<void> {
    const askedUpTo = newest();
    const page = await ask({ after: feed.askedUpTo, limit: liveRows });
    // Alerts that were stored during the request before this one come twice.
    const known = page.rows.findIndex(({ id }) => id === rows[0]?.id);
    const newer = known < 0 ? page.rows : page.rows.slice(0, known);
    const hasGap = known < 0 && page.next !== undefined && (feed.askedUpTo !== undefined || newer.length > 0);
    feed.hasNewer = (newer.length > 0 || hasGap) && isHeld();
    if (feed.hasNewer) return;
    feed.askedUpTo = askedUpTo;
    if (hasGap) Object.assign(feed, page);
    else if (newer.length > 0) {
      feed.rows = [...newer, ...rows.slice(0, liveRows - newer.length)];
      if (newer.length + rows.length > liveRows) feed.next = feed.rows.at(-1)!.id;
    }
  }

  async function loadOlder(rows: Row[]): Promise<void> {
    const page = await ask({ before: feed.next, limit: Math.min(pageRows, Math.max(liveRows, 10 * rows.length)) });
    Object.assign(feed, { rows: rows.concat(page.rows), next: page.next });
  }

  /** The server searches a stretch at a time, so that a page may be short although there is more. */
  function nextStep(): (() => Promise<void>) | undefined {
    const { rows } = feed;
    if (!rows) return loadFirst;
    if (isOutdated.value && !isHeld() && refreshPause === undefined) return refresh;
    const isBehind = live.overview !== undefined && newest() !== feed.askedUpTo;
    if (isBehind && !(feed.hasNewer && isHeld())) return () => loadNewer(rows);
    const wanted = Math.min(Math.max(olderWanted, liveRows), rowsMax);
    return feed.next !== undefined && rows.length < wanted ? () => loadOlder(rows) : undefined;
  }

  /** One request at a time, until nothing is missing. */
  async function catchUp(): Promise<void> {
    if (feed.isBusy) return;
    const { signal } = control;
    feed.isBusy = true;
    try {
      for (let step = nextStep(); step; step = nextStep()) {
        await step();
        feed.error = undefined;
      }
    } catch (thrown) {
      if (!signal.aborted) feed.error = asApiError(thrown);
    }
    if (!signal.aborted) feed.isBusy = false;
  }

  function restart(): void {
    control.abort();
    control = new AbortController();
    olderWanted = 0;
    Object.assign(feed, blank, { error: undefined, isBusy: false, hasNewer: false });
    void catchUp();
  }

  /** So many rows are about to be looked at. */
  function need(count: number): void {
    olderWanted = count;
    if (!feed.error) void catchUp();
  }

  watch(() => JSON.stringify(search()), restart);
  watch([newest, revision, () => live.trouble, isHeld], catchUp, { immediate: true });
  // Alerts go with their pipeline.
  watch(
    () => live.overview?.total,
    (now = Infinity, before = 0) => now < before && restart(),
  );
  onScopeDispose(() => {
    control.abort();
    clearTimeout(refreshPause);
  });

  return { feed, isOutdated, request: computed(() => requestOf({ limit: liveRows })), need, restart, retry: catchUp };
}
