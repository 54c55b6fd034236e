import { shallowRef, watch } from 'vue';
import { useLive } from '@/api/live';
import type { Overview, Shape } from '@/api/types';

export interface Rates {
  events: number;
  results: number;
}

/** The server tells of changes only: so long without a word means that nothing flows. */
const stillAfterMs = 3000;

interface Reading {
  ms: number;
  sums: Shape<'Sums'>;
}

function readingsOf(overview: Overview | undefined): Map<string, Reading> {
  const each = (overview?.programs ?? []).map(
    ({ id, sums, numbers_of }) => [id, { ms: Date.parse(numbers_of ?? overview!.time), sums }] as const,
  );
  return new Map(each);
}

/** Events and results a second by pipeline, from the last two overviews. Nothing until that is known. */
export function useRates() {
  const live = useLive();
  const rates = shallowRef<Map<string, Rates>>();
  watch(
    [() => live.overview, () => live.trouble],
    ([now, trouble], [before], onCleanup) => {
      if (!now || trouble) return void (rates.value = undefined);
      const timer = setTimeout(() => (rates.value = new Map()), stillAfterMs);
      onCleanup(() => clearTimeout(timer));
      if (!before) return;
      const earlier = readingsOf(before);
      const found = new Map<string, Rates>();
      for (const [id, { ms, sums }] of readingsOf(now)) {
        const then = earlier.get(id);
        if (!then) continue;
        // A busy pipeline gives the same numbers again; one that was started anew gives smaller ones.
        const rate = (name: keyof Rates) =>
          ms > then.ms
            ? (Math.max(0, sums[name] - then.sums[name]) * 1000) / (ms - then.ms)
            : (rates.value?.get(id)?.[name] ?? 0);
        found.set(id, { events: rate('events'), results: rate('results') });
      }
      rates.value = found;
    },
    { immediate: true },
  );
  return rates;
}
