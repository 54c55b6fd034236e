// The editor tries a program with its table files, and deploys them with it.
import type { Locator } from '@playwright/test';
import { select } from './editor';
import { expect, markup, test } from './fixture';
import { agree, button, panel } from './steps';

const limits = (highest: number) => `customer,highest\nada,${highest}\nbob,70\n`;

for (const [kind, program] of Object.entries({
  table: `table Limits = file("data/limits.csv") .key(customer)
stream Over = Payment .where(amount > Limits[customer].highest) .emit(amount: amount)`,
  lookup: `stream Over = Payment .enrich(file("data/limits.csv"), key: customer, fields: [highest])
    .where(amount > highest) .emit(amount: amount)`,
}))
  test(`the editor previews and deploys the file of a ${kind}`, async ({ page, north, signIn, check, picture }) => {
    const files = panel(page, 'Table files');
    const results = panel(page, 'Sample results');
    const choose = (within: Locator, name: string, content: string | Buffer) =>
      within.locator('input[type=file]').setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(content) });
    const payment = { event_type: 'Payment', fields: { customer: 'ada', amount: 42 } };
    await signIn(north.key, '/rules/new');
    await select(page, 'Hot');
    await page.evaluate((text) => window.monaco.editor.getModels()[0].setValue(text), program);
    await choose(
      panel(page, 'Sample events'),
      'day.jsonl',
      JSON.stringify({ event_type: 'Payment', ...payment.fields }),
    );

    await test.step('the preview reads the file', async () => {
      await expect(results).toContainText(/ data\/limits.csv|`data\/limits.csv/);
      await choose(files, 'limits.csv', Buffer.alloc((8 << 20) + 1));
      await expect(files).toContainText('exceed their limit');
      await choose(files, `${markup}.csv`, limits(1));
      await expect(files).toContainText('does not name this file');
      await expect(files).toContainText(markup);
      await choose(files, 'limits.csv', limits(5));
      await expect(results).toContainText('1 event: 1 result');
      await check();
      await page.emulateMedia({ colorScheme: kind === 'table' ? 'light' : 'dark' });
      await picture(`editor-${kind}`);
    });

    await test.step('the file survives a reload, and is deployed', async () => {
      await page.reload();
      await expect(files).toContainText('data/limits.csv');
      await page.getByLabel('Pipeline name').fill('shop');
      await button(page, 'Deploy').click();
      await agree(page, 'Uploads data/limits.csv', 'Deploy');
      await expect(page.getByRole('heading', { level: 1 })).toHaveText('shop');
      const { output_events } = await north.call('POST', '/api/v1/pipelines/shop/events', payment);
      expect(output_events).toMatchObject([{ event_type: 'Over' }]);
    });

    await test.step('another file is a change of its own', async () => {
      await expect(button(page, 'Deploy')).toBeHidden();
      await button(panel(page, 'Sample events'), 'Refresh').click();
      await expect(results).toContainText('1 event: 1 result');
      await choose(files, 'limits.csv', limits(100));
      await expect(results).toContainText('1 event: 0 results');
      await button(page, 'Deploy').click();
      await agree(page, /1 lost/, 'Deploy');
      await expect(button(page, 'Deploy')).toBeHidden();
      await expect(files).toContainText(`${limits(100).length} B`);
      expect((await north.call('POST', '/api/v1/pipelines/shop/events', payment)).output_events).toEqual([]);
    });
  });
