import { watch } from 'vue';
import type { Asked } from '@/api/answer';

const pauseMsMin = 500;
const pauseMsMax = 10_000;

/** For work of whose steps the live stream does not tell: asks again while it is under way, less and less often. */
export function followWhile<T>(asked: Asked<T>, isUnderWay: (answer: T) => boolean): void {
  let pauseMs = pauseMsMin;
  watch(
    () => asked.data,
    (now, _before, onCleanup) => {
      if (now === undefined || !isUnderWay(now)) {
        pauseMs = pauseMsMin;
        return;
      }
      const timer = setTimeout(asked.reload, pauseMs);
      pauseMs = Math.min(2 * pauseMs, pauseMsMax);
      onCleanup(() => clearTimeout(timer));
    },
  );
}
