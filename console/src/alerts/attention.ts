import { ref } from 'vue';

/** Whether the mouse or the keyboard is on an element, whose rows then must not move; give it `v-on="listeners"`. */
export function useAttention() {
  const hasAttention = ref(false);
  let isPointed = false;
  let isFocused = false;
  const note = () => (hasAttention.value = isPointed || isFocused);
  const listeners = {
    // A pointer that merely rests where a list appears is not at work there.
    pointermove(event: PointerEvent) {
      isPointed ||= event.pointerType === 'mouse' && (event.movementX !== 0 || event.movementY !== 0);
      note();
    },
    pointerleave(event: PointerEvent) {
      isPointed = false;
      // No event tells that a row which had the focus is gone.
      isFocused &&= (event.currentTarget as Element).contains(document.activeElement);
      note();
    },
    focusin(event: FocusEvent) {
      isFocused = (event.target as Element).matches(':focus-visible');
      note();
    },
    focusout() {
      isFocused = false;
      note();
    },
  };
  return { hasAttention, listeners };
}
