// A table of 100,000 results renders only its visible rows.
import { exported } from './download';
import { expect, test } from './fixture';
import { column, manyResults, manyRows, manySource, rankOf, rowsOf, sortBy, tableOf, trySample } from './results';

test('100,000 results', async ({ page, north, signIn, check, picture }) => {
  await signIn(north.key, '/rules/new');
  const results = await trySample(page, manySource, manyRows());
  await expect(results).toContainText('Results shown: 1,000.');
  await results.getByRole('button', { name: 'Load all' }).click();
  const table = tableOf(results, 'All');
  await expect(table).toContainText('100,000 rows');
  await expect(results).not.toContainText('truncated');
  const scrollTo = (share: number) =>
    table.locator('[data-test=result-rows]').evaluate((rows, to) => {
      rows.scrollIntoView({ block: 'center' });
      rows.scrollTop = to * rows.scrollHeight;
    }, share);
  const numbers = column(table, 2);
  const numberOf = (rank: number) =>
    String(Array.from({ length: manyResults }, (_, n) => n).find((n) => rankOf(n) === rank));

  await scrollTo(1);
  await expect(numbers.last()).toHaveText('99999');
  await expect(numbers.last()).toBeInViewport();
  await sortBy(table, 'third');
  await expect(numbers.nth(1)).toHaveText(numberOf(1));
  await scrollTo(0.5);
  const middle = table.locator('tr[aria-rowindex="50006"] td:nth-child(2)');
  await expect(middle).toHaveText(numberOf(50_004));
  await expect(middle).toBeInViewport();
  await scrollTo(1);
  await expect(numbers.last()).toHaveText(numberOf(99_999));

  await table.getByRole('button', { name: 'Chart' }).click();
  await table.getByLabel('Split by').selectOption('sensor');
  await expect(table).toContainText('Showing the 6 most frequent of 8 keys.');
  expect(await table.locator('*').count()).toBeLessThan(1000);
  expect((await exported(table)).lines).toHaveLength(manyResults + 1);
  await check();
  await picture('results-many');

  await page.evaluate((text) => window.monaco.editor.getModels()[0].setValue(text), `${manySource}\n`);
  await expect(table).toContainText('1,000 rows');
  await expect(rowsOf(table)).not.toHaveCount(0);
});
