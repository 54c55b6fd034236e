// Hands a file to the guided start. The first view imports this module, so it must not import the rest of the feature.
import { onScopeDispose, ref, shallowRef } from 'vue';
import { router } from '@/frame/router';

export const offeredFile = shallowRef<File>();
export const isDragging = ref(false);

export function startWith(file: File | undefined): void {
  if (!file) return;
  offeredFile.value = file;
  void router.push('/start');
}

/** Accepts a file anywhere in the window while the calling component exists. */
export function useFileDrop(): void {
  const control = new AbortController();
  const handle = (event: DragEvent) => {
    if (!event.dataTransfer?.types.includes('Files') || event.defaultPrevented) return;
    event.preventDefault();
    isDragging.value = event.type === 'dragover';
    if (event.type === 'drop') startWith(event.dataTransfer.files[0]);
  };
  for (const type of ['dragover', 'dragleave', 'drop'] as const) {
    window.addEventListener(type, handle, { signal: control.signal });
  }
  onScopeDispose(() => control.abort());
}
