// The pages of a pipeline whose program is above 1 MiB.
import { expect, test } from './fixture';

const filler = '# A line that each rule repeats.\n'.repeat(100);
const rule = (number: number) => `${filler}stream Rule${number} = T .where(n == ${number}) .emit(n: n)\n`;
const source = Array.from({ length: 400 }, (_, number) => rule(number)).join('');

test('a large program has a searchable graph, and its versions show distant changes', async ({
  page,
  north,
  signIn,
}) => {
  const { id } = await north.call('POST', '/api/v1/pipelines', { name: 'large', source });
  await signIn(north.key, `/pipelines/${id}`);
  const streams = page.getByTitle(/^Preview output of/);
  await expect(streams).toHaveCount(100);
  await page.getByLabel(/^Filter streams/).fill('rule 399');
  await expect(streams).toHaveText([/Rule399/]);

  const changed = source.replace('n == 3)', 'n > 3)').replace('Rule399', 'Rule399b');
  await north.call('POST', `/api/v1/pipelines/${id}/reload`, { source: changed });
  await expect(streams).toHaveText([/Rule399b/]);
  await page.goto(`/console/rules/${id}/versions`);
  await expect(page.locator('ins')).toHaveText([/n > 3/, /Rule399b/]);
  await expect(page.locator('.removed .number')).toHaveText(['404', '40400']);
  await expect(page.locator('ins').first()).toBeInViewport();
  await page.getByRole('link', { name: /^Version 1/ }).click();
  await expect(page.getByText('Unchanged streams: 398')).toBeVisible();
  await page.goto(`/console/rules/${id}`);
  await expect(page.getByText('Programs above 1 MB')).toBeVisible();
});
