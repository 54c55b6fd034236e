// Tables of results, and the editor with a CSV file as its sample.
import type { Locator, Page } from '@playwright/test';

export const tableOf = (scope: Locator, name: string) =>
  scope.locator('[data-test=result-table]').filter({ has: scope.page().getByRole('table', { name, exact: true }) });
export const rowsOf = (table: Locator) => table.locator('tbody tr[aria-rowindex]');
export const column = (table: Locator, number: number) => rowsOf(table).locator(`td:nth-child(${number})`);
export const sortBy = (table: Locator, name: string) => table.getByRole('button', { name, exact: true }).press('Enter');

export async function trySample(page: Page, source: string, csv: string): Promise<Locator> {
  await page.waitForFunction(() => window.monaco?.editor.getModels().length);
  await page.evaluate((text) => window.monaco.editor.getModels()[0].setValue(text), source);
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'Choose file' }).click();
  await (await chooser).setFiles({ name: 'day.csv', mimeType: 'text/csv', buffer: Buffer.from(csv) });
  await page.getByLabel('Default event type').fill('Reading');
  return page.getByRole('region', { name: 'Sample results' });
}

export const manyResults = 100_000;
export const manySource = 'stream All = Reading .emit(n: n, sensor: sensor, third: rank / 3.0, at: timestamp + 1s)';
/** A permutation of the row numbers, since 7,919 is a prime. */
export const rankOf = (n: number) => (n * 7919) % manyResults;
/** One row per second from 2026-03-02T00:00:00Z, with eight sensors. */
export const manyRows = () =>
  Array.from(
    { length: manyResults },
    (_, n) => `${new Date(Date.UTC(2026, 2, 2, 0, 0, n)).toISOString()},${n},s${n % 8},${rankOf(n)}\n`,
  ).reduce((csv, line) => csv + line, 'timestamp,n,sensor,rank\n');
