// The State tab lists what a pipeline holds, and replaces its uploaded files.
import type { Page } from '@playwright/test';
import { expect, markup, test, type Caller, type Event } from './fixture';
import { agree, button, panel, row } from './steps';

const source = `table Limits = file("data/limits.csv") .key(customer)
table Stock = Count .key(item)
stream Over = Payment .where(amount > Limits[customer].highest) .emit(amount: amount)
stream Late = Order as o -> NOT Delivered .partition_by(id) .within(o.hours * 1h) .emit(id: id)
stream Spent = Payment .partition_by(customer) .window(1h) .aggregate(total: sum(amount)) .emit(total: total)`;

const limits = (highest: number) => `customer,highest\nada,${highest}\nbob,70\n`;
const event = (event_type: string, fields: Event['fields']): Event => ({
  event_type,
  timestamp: '2026-05-04T08:00:00Z',
  fields,
});

async function deployShop(tenant: Caller): Promise<string> {
  const files = [{ path: 'data/limits.csv', content: limits(100) }];
  return (await tenant.call('POST', '/api/v1/pipelines', { name: 'shop', source, files })).id;
}

const chooseFile = (page: Page, content: string | Buffer) =>
  page
    .getByLabel('Table file')
    .setInputFiles({ name: 'limits.csv', mimeType: 'text/csv', buffer: Buffer.from(content) });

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

test('state: replacing and uploading a file', async ({ page, north, signIn, check, picture }) => {
  const id = await deployShop(north);
  await north.send(id, [event('Payment', { customer: 'ada', amount: 42 })]);
  const files = panel(page, 'Uploaded files');
  const dialog = page.getByRole('dialog');
  const limit = row(page, /Limits.*ada/);
  await signIn(north.key, `/pipelines/${id}/state`);

  await test.step('a replacement takes effect and preserves other state', async () => {
    await expect(limit).toContainText(/highest\s*100/);
    await button(files, 'Replace').click();
    await expect(button(dialog, 'Upload')).toBeDisabled();
    await chooseFile(page, limits(5));
    await expect(dialog.getByLabel('Path in the program')).toHaveValue('data/limits.csv');
    await check();
    await picture('state-upload');
    await agree(page, 'Deploys a new version of shop', 'Upload');
    await expect(limit).toContainText(/highest\s*5/);
    await expect(files).toContainText(`${limits(5).length} B`);
    await expect(row(page, 'Open window')).toContainText(/total\s*42/);
    const payment = event('Payment', { customer: 'ada', amount: 6 });
    const { output_events } = await north.call('POST', `/api/v1/pipelines/${id}/events`, payment);
    expect(output_events).toMatchObject([{ event_type: 'Over' }]);
  });

  await test.step('the dialog explains why a file is rejected', async () => {
    await button(files, 'Upload file').click();
    await chooseFile(page, Buffer.alloc((8 << 20) + 1));
    await expect(dialog).toContainText('exceeds the limit');
    await expect(button(dialog, 'Upload')).toBeDisabled();
    await chooseFile(page, 'client,highest\nada,1\n');
    await expect(dialog.getByLabel('Path in the program')).toHaveValue('limits.csv');
    await button(dialog, 'Upload').click();
    await expect(dialog).toContainText('does not name the file');
    await dialog.getByLabel('Path in the program').fill('data/limits.csv');
    await button(dialog, 'Upload').click();
    await expect(dialog).toContainText('customer');
    await check();
    await chooseFile(page, limits(7));
    await agree(page, 'Deploys a new version of shop', 'Upload');
    await expect(limit).toContainText(/highest\s*7/);
  });

  await test.step('a bad cell is reported until the file is corrected', async () => {
    await button(files, 'Replace').click();
    await chooseFile(page, `${limits(7)}eve,#DIV/0!\n`);
    await agree(page, 'Deploys a new version of shop', 'Upload');
    await expect(files.getByRole('alert')).toContainText(/limits.csv.*line 4.*highest/);
    await check();
    await picture('state-warning');
    await button(files, 'Replace').click();
    await chooseFile(page, limits(7));
    await agree(page, 'Deploys a new version of shop', 'Upload');
    await expect(files.getByRole('alert')).toBeHidden();
  });

  await test.step('a reader cannot upload', async () => {
    await signIn(await north.newKey('read'), `/pipelines/${id}/state`);
    await expect(limit).toBeVisible();
    await expect(files).toContainText('data/limits.csv');
    await expect(button(files, /Upload file|Replace/)).toHaveCount(0);
  });
});

test('state: the editor, a replay and an analysis read the uploaded files', async ({ page, north, signIn }) => {
  const id = await deployShop(north);
  await north.send(id, [event('Payment', { customer: 'ada', amount: 42 })]);
  await north.call('POST', `/api/v1/pipelines/${id}/files`, {
    files: [{ path: 'data/limits.csv', content: limits(5) }],
  });

  // The sandbox closes the window of `Spent` at the end of the input. `Over` adds a result under the lower limit.
  await signIn(north.key, `/replay?pipeline=${id}&version=1`);
  await expect(panel(page, 'Baseline: Version 1')).toContainText('1 event: 1 result');
  await page.goto(`/console/replay?pipeline=${id}&version=2`);
  await expect(panel(page, 'Baseline: Version 2')).toContainText('1 event: 2 results');
  await page.goto(`/console/rules/${id}`);
  await expect(panel(page, 'Sample results')).toContainText('1 event: 2 results');
  await page.goto(`/console/why?pipeline=${id}&version=1&rule=Over`);
  await expect(panel(page, 'Analysis')).toContainText('amount > Limits[customer].highest');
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
