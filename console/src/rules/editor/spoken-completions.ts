// The label that Monaco gives screen readers for a completion lacks the detail that the row shows.

function correct(editor: HTMLElement): void {
  for (const row of editor.querySelectorAll('.suggest-widget [role=listbox] [aria-label]'))
    row.removeAttribute('aria-label');
}

/** Lets the rows speak their own text, whenever Monaco draws the list inside `editor`. */
export function correctSpokenCompletions(editor: HTMLElement): { dispose(): void } {
  const observer = new MutationObserver(() => correct(editor));
  observer.observe(editor, { subtree: true, attributeFilter: ['aria-label'] });
  return { dispose: () => observer.disconnect() };
}
