import { computed, type WritableComputedRef } from 'vue';
import { useQuery } from '@/frame/address';

/** Where the list of a page begins, as the address has it. */
export function useOffset(): WritableComputedRef<number> {
  const text = useQuery('offset', '0');
  return computed({
    get: () => Math.max(Number.parseInt(text.value) || 0, 0),
    set: (value) => (text.value = String(Math.max(value, 0))),
  });
}
