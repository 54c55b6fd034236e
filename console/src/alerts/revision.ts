import { computed, ref, watch } from 'vue';
import type { Asked } from '@/api/answer';
import { useLive } from '@/api/live';

/** Reloads when an alert, a state or a silence changes, but not while the user works in the list. */
export function followAlerts(asked: Asked<unknown>, isHeld: () => boolean = () => false) {
  const live = useLive();
  const revision = () => live.overview?.alerts_revision;
  const loaded = ref(revision());
  const isOutdated = computed(() => revision() !== loaded.value);
  function refresh(): void {
    loaded.value = revision();
    void asked.reload();
  }
  watch([revision, isHeld, () => live.tick], () => {
    if (asked.error || (isOutdated.value && !isHeld())) refresh();
  });
  return { isOutdated, refresh };
}
