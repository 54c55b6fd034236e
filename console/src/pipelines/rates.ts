// The server tells counts; rates are what they have grown by between two of its answers.
import { shallowRef, watch, type ShallowRef } from 'vue';
import { formatNumber } from '@/frame/numbers';

export interface Count {
  name: string;
  value: number;
  /** When it was counted, by the clock of the server. */
  time: string | null | undefined;
}

/** In a second, by name. A name has none until it was counted twice, nor after its count began anew. */
export function useRates(counts: () => Count[]): ShallowRef<Map<string, number>> {
  const rates = shallowRef(new Map<string, number>());
  let before = new Map<string, Count>();
  watch(
    counts,
    (now) => {
      const next = new Map<string, number>();
      for (const { name, value, time } of now) {
        const last = before.get(name);
        if (!time || !last?.time || value < last.value) continue;
        const seconds = (Date.parse(time) - Date.parse(last.time)) / 1000;
        const rate = seconds > 0 ? (value - last.value) / seconds : rates.value.get(name);
        if (rate !== undefined) next.set(name, rate);
      }
      before = new Map(now.map((count) => [count.name, count]));
      rates.value = next;
    },
    { immediate: true },
  );
  return rates;
}

export const formatRate = (rate: number | undefined): string => (rate === undefined ? '–' : `${formatNumber(rate)}/s`);
