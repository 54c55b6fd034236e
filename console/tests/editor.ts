// Monaco, as an author uses it.
import type { Page } from '@playwright/test';

export const programText = (page: Page): Promise<string> =>
  page.evaluate(() => window.monaco.editor.getModels()[0].getValue());

/** Selects the first place at which the program has these words, so that what is typed replaces them. */
export async function select(page: Page, words: string): Promise<void> {
  await page.waitForFunction((wanted) => {
    const editor = window.monaco?.editor.getEditors()[0];
    const found = editor?.getModel()?.findMatches(wanted, false, false, true, null, false)[0];
    if (!found) return false;
    editor.setSelection(found.range);
    editor.focus();
    return true;
  }, words);
}

export async function replace(page: Page, words: string, others: string): Promise<void> {
  await select(page, words);
  await page.keyboard.insertText(others);
}
