// The State tab lists what a pipeline holds.
import { expect, markup, test } from './fixture';
import { deployShop, event } from './shop';
import { button, panel, row } from './steps';

test.use({ serverOptions: { words: ['--idle-timeout', '1h'] } });

test('state: rows, partial matches and open windows', async ({ page, north, signIn, check, picture }) => {
  const id = await deployShop(north);
  await north.send(id, [
    event('Count', { item: markup, left: 3 }),
    event('Order', { id: 4711, hours: 2 }),
    event('Payment', { customer: 'ada', amount: 12 }),
    event('Payment', { customer: 'ada', amount: 30 }),
  ]);
  const state = panel(page, 'State');
  const entries = state.locator('tbody tr');
  const stream = state.getByLabel('Stream or table');
  const key = state.getByRole('textbox', { name: 'Key' });

  await test.step('each kind of entry has its content and deadline', async () => {
    await signIn(north.key, `/pipelines/${id}`);
    await page.getByRole('navigation', { name: 'Pipeline sections' }).getByRole('link', { name: 'State' }).click();
    await expect(state).toContainText('5 entries');
    await expect(row(page, 'bob')).toContainText(/Limits.*Row.*highest\s*70/);
    await expect(row(page, 'Stock')).toContainText(markup);
    await expect(row(page, 'Partial match')).toContainText(/Late.*4711.*hours\s*2/);
    await expect(row(page, 'Partial match').locator('time')).toHaveAttribute('datetime', '2026-05-04T10:00:00Z');
    await expect(row(page, 'Open window')).toContainText(/Spent.*ada.*total\s*42/);
    await check();
    await picture('state');
  });

  await test.step('the filters are part of the address', async () => {
    await key.fill('ada');
    await key.press('Enter');
    await expect(entries).toHaveText([/Limits/, /Spent/]);
    await expect(key).toBeFocused();
    await stream.selectOption('Limits');
    await expect(entries).toHaveText([/Limits/]);
    await stream.selectOption('Spent');
    await expect(page).toHaveURL(/key=ada&stream=Spent/);
    await page.reload();
    await expect(entries).toHaveText([/total\s*42/]);
    await north.send(id, [event('Payment', { customer: 'ada', amount: 8 })]);
    await state.getByRole('button', { name: 'Refresh' }).click();
    await expect(entries).toHaveText([/total\s*50/]);
  });

  await test.step('a link to a removed stream leads back to the others', async () => {
    await page.goto(`/console/pipelines/${id}/state?stream=Removed`);
    await expect(state).toContainText('no stream or table');
    await stream.selectOption('All');
    await expect(entries).toHaveCount(5);
  });

  await test.step('a long table has pages', async () => {
    await north.send(
      id,
      Array.from({ length: 60 }, (_, item) => event('Count', { item, left: 1 })),
    );
    await stream.selectOption('Stock');
    await expect(state).toContainText('61 entries');
    await expect(entries).toHaveCount(50);
    await button(state, 'Next page').click();
    await expect(entries).toHaveCount(11);
    await expect(entries.first()).toContainText(/item\s*50/);
    await expect(button(state, 'Next page')).toBeHidden();
    await button(state, 'First page').click();
    await expect(entries).toHaveCount(50);
  });

  await test.step('a paused pipeline lists only its files', async () => {
    await north.call('POST', `/api/v1/pipelines/${id}/pause`);
    await expect(state).toContainText('only while the pipeline is running');
    await expect(panel(page, 'Uploaded files')).toContainText('data/limits.csv');
  });
});

test('state: a key of two columns', async ({ page, north, signIn, check, picture }) => {
  const id = await north.deploy('cold', 'table Latest = Reading .key([store, freezer])');
  const keys = [markup, 'east'].flatMap((store) => [1, 2].map((freezer) => ({ store, freezer })));
  await north.send(
    id,
    keys.map((fields) => event('Reading', fields)),
  );
  const state = panel(page, 'State');
  const entries = state.locator('tbody tr');
  await signIn(north.key, `/pipelines/${id}/state?key=east`);
  await expect(state).toContainText('No entry has the key east');
  await check();
  await state.getByRole('textbox', { name: 'Key' }).fill('[east, 2]');
  await page.keyboard.press('Enter');
  await expect(entries).toHaveText([/east.*freezer\s*2/]);
  await page.goto(`/console/pipelines/${id}/state`);
  await expect(entries).toHaveCount(4);
  await entries.filter({ hasText: markup }).first().getByRole('link').click();
  await expect(entries).toHaveCount(1);
  await expect(entries).toContainText(markup);
  await page.emulateMedia({ colorScheme: 'dark' });
  await picture('state-dark');
  await check();
});
