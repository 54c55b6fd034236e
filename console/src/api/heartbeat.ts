// Detects a server that has stopped answering without closing its connections.
import { onScopeDispose, ref } from 'vue';

/** The server sends a message about every 5 seconds. */
const staleAfterMs = 15_000;
const checkMs = 500;

export function useHeartbeat() {
  /** Milliseconds since 1970; undefined while no heartbeat is expected. */
  const heardAt = ref<number>();
  const isOverdue = ref(false);
  // Timers do not count the time that a device sleeps, so this compares dates.
  const check = () =>
    (isOverdue.value = heardAt.value !== undefined && Math.abs(Date.now() - heardAt.value) >= staleAfterMs);
  const timer = setInterval(check, checkMs);
  onScopeDispose(() => clearInterval(timer));

  function set(time: number | undefined): void {
    heardAt.value = time;
    check();
  }
  return { heardAt, isOverdue, check, beat: () => set(Date.now()), stop: () => set(undefined) };
}

/** A signal that aborts with `outer`, or when `extend` is not called in time: a half-open connection never ends. */
export function connectionDeadline(outer: AbortSignal) {
  const control = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  function end(): void {
    clearTimeout(timer);
    outer.removeEventListener('abort', end);
    control.abort();
  }
  function extend(): void {
    clearTimeout(timer);
    timer = setTimeout(end, staleAfterMs);
  }
  outer.addEventListener('abort', end);
  extend();
  return { signal: control.signal, extend, end };
}
