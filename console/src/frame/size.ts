import { reactive, watch, type Ref } from 'vue';

/** The size of an element's content in pixels, as it changes. */
export function useSize(element: Ref<Element | undefined>): { width: number; height: number } {
  const size = reactive({ width: 0, height: 0 });
  watch(element, (now, _before, onCleanup) => {
    if (!now) return;
    const observer = new ResizeObserver(([{ contentRect }]) =>
      Object.assign(size, { width: contentRect.width, height: contentRect.height }),
    );
    observer.observe(now);
    onCleanup(() => observer.disconnect());
  });
  return size;
}
