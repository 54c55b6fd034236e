// Time ranges that end now. The address holds their name, so that a link stays relative.
import { computed, ref, watch } from 'vue';
import { useLive } from '@/api/live';
import { t } from '@/frame/texts';
import { isoTime } from '@/frame/time';

const minuteMs = 60_000;
const minutesOf = new Map([
  ['15m', 15],
  ['1h', 60],
  ['1d', 24 * 60],
  ['7d', 7 * 24 * 60],
]);

export const isRange = (name: string) => minutesOf.has(name);
export const rangeItems = () =>
  ['', ...minutesOf.keys()].map((value) => ({ value, title: t(`alerts.ranges.${value || 'custom'}`) }));

/** The start of the named range, or empty. It advances each minute, but not while the reader is in the list. */
export function useRangeStart(name: () => string, isHeld: () => boolean) {
  const live = useLive();
  const thisMinute = () => Math.floor(Date.now() / minuteMs);
  const minute = ref(thisMinute());
  watch(name, () => (minute.value = thisMinute()));
  watch(
    () => live.heardAt,
    () => isHeld() || (minute.value = thisMinute()),
  );
  return computed(() => (isRange(name()) ? isoTime((minute.value - minutesOf.get(name())!) * minuteMs) : ''));
}
