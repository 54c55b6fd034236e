import { readFile } from 'node:fs/promises';
import type { Locator } from '@playwright/test';

/** Presses the export button in `scope` with the keyboard, and returns the file. */
export async function exported(scope: Locator): Promise<{ name: string; lines: string[] }> {
  const [download] = await Promise.all([
    scope.page().waitForEvent('download'),
    scope.getByRole('button', { name: /^(Export CSV|CSV exportieren)$/ }).press('Enter'),
  ]);
  const text = await readFile(await download.path(), 'utf8');
  return { name: download.suggestedFilename(), lines: text.slice(1).split('\r\n').slice(0, -1) };
}
