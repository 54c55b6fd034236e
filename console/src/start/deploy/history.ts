// Sends the rows of the file to the new pipeline as a backfill.
import { shallowReactive } from 'vue';
import { api, asApiError, type ApiError } from '@/api/client';
import type { Dataset } from '../data/dataset';

export type History = ReturnType<typeof historyOf>;

const pause = (ms: number) => new Promise((resume) => setTimeout(resume, ms));
const warn = (event: Event) => event.preventDefault();

function batchOf(data: Dataset, offset: number, count: number) {
  const events = [];
  for (let row = offset, size = 0; row < Math.min(offset + count, data.rows.length) && size < 2 ** 21; row++) {
    const timestamp = data.hasTimes ? data.timestamps[row] : undefined;
    events.push({ event_type: data.eventType, timestamp, fields: data.rows[row] });
    size += JSON.stringify(data.rows[row]).length;
  }
  return events;
}

export function historyOf(id: string, data: Dataset) {
  const state = shallowReactive({
    total: data.rows.length,
    sent: 0,
    rejected: 0,
    isComplete: false,
    error: undefined as ApiError | undefined,
  });
  const post = (events: ReturnType<typeof batchOf>, complete = false) =>
    api.post('/api/v1/pipelines/{id}/backfill', {
      path: { id },
      query: { upload: 'guided-start', offset: state.sent, complete },
      body: { events },
    });

  /** Stays below the tenant's rate limit, because a refused request would be reported as a fault. */
  async function sendRows(): Promise<void> {
    const perSecond = 0.8 * (await api.get('/api/v1/usage')).quota.max_events_per_second || Infinity;
    while (state.sent < state.total) {
      const events = batchOf(data, state.sent, Math.min(5000, Math.ceil(perSecond / 2)));
      const { offset, rejected } = await post(events);
      Object.assign(state, { sent: offset, rejected: state.rejected + rejected });
      await pause((1000 * events.length) / perSecond);
    }
  }

  /** Continues after what the pipeline already has, then starts its live source. */
  async function resume({ skipsRest = false } = {}): Promise<void> {
    state.error = undefined;
    window.addEventListener('beforeunload', warn);
    try {
      state.sent = (await post([])).offset;
      if (!skipsRest) await sendRows();
      await post([], true);
      state.isComplete = true;
    } catch (thrown) {
      state.error = asApiError(thrown);
    } finally {
      window.removeEventListener('beforeunload', warn);
    }
  }

  return { state, resume };
}
