// The State tab replaces the uploaded files of a pipeline, and the other pages read them.
import type { Page } from '@playwright/test';
import { expect, test } from './fixture';
import { deployShop, event, limits } from './shop';
import { agree, button, panel, row } from './steps';

const chooseFile = (page: Page, content: string | Buffer) =>
  page
    .getByLabel('Table file')
    .setInputFiles({ name: 'limits.csv', mimeType: 'text/csv', buffer: Buffer.from(content) });

test.use({ serverOptions: { words: ['--idle-timeout', '1h'] } });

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
