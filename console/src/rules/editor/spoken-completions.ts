// Monaco 0.52 tells screen readers two wrong things of its list of completions: the list names an active row that does
// not exist, and the label of a row lacks the detail that it shows.

function correct(editor: HTMLElement): void {
  const list = editor.querySelector('.suggest-widget [role=listbox]');
  if (!list) return;
  // The focus stays in the text, which names the active row by its right id.
  list.removeAttribute('aria-activedescendant');
  for (const row of list.querySelectorAll('[aria-label]')) row.removeAttribute('aria-label');
}

/** Corrects both whenever Monaco draws the list inside `editor`. */
export function correctSpokenCompletions(editor: HTMLElement): { dispose(): void } {
  const observer = new MutationObserver(() => correct(editor));
  observer.observe(editor, { subtree: true, attributeFilter: ['aria-activedescendant', 'aria-label'] });
  return { dispose: () => observer.disconnect() };
}
