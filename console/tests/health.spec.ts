// Health issues that appear and clear without a long wait. The others are in health_timeouts.spec.ts.
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from './fixture';
import { event, hot, reading } from './fixture/plant';
import { expectGreen, expectIssue, issue, sendNormal } from './health';

test('the status names each issue, and is green again after recovery', async ({
  page,
  server,
  north,
  signIn,
  check,
}) => {
  const ovens = await north.deploy('ovens', hot);
  await sendNormal(north, ovens);
  await signIn(north.key);
  await expectGreen(page);

  await test.step('rows that lack a field', async () => {
    await north.send(ovens, Array(3).fill(event(0, 'Reading', { machine: 'oven', temperature: 95 })));
    await expectIssue(page, 'rows_dropped', /Hot dropped 3 of \d recent rows.*missing/);
    await sendNormal(north, ovens, 500);
    await expectGreen(page);
  });

  await test.step('300 open alerts are no fault', async () => {
    await north.send(ovens, Array(300).fill(reading(0, 'oven', 95)));
    await expect(page.locator('[data-test=pipeline] .badge')).toHaveText(['healthy', '300 open alerts']);
    await expectGreen(page);
    await check();
    await page.locator('[data-test=pipeline] [data-test=open-alerts]').press('Enter');
    await expect(page).toHaveURL(new RegExp(`/alerts.*pipeline=${ovens}`));
    await page.goBack();
    await north.call('POST', '/api/v1/alert-rules/acknowledge', { rule: 'Hot' });
    await expect(page.locator('[data-test=open-alerts]')).toHaveCount(0);
  });

  await test.step('a source that misses its expect_every', async () => {
    await north.call('DELETE', `/api/v1/pipelines/${ovens}`);
    await north.deploy(
      'gate',
      'connector Gate = file(path: "gate.jsonl")\nstream All = T .from(Gate, expect_every: 2s) .emit(v: v)',
    );
    await expectIssue(page, 'source_silent', /Gate has been silent since/);
    const file = join(server.folder, 'state/tenants', north.id, 'files/gate.jsonl');
    const writer = setInterval(() => appendFileSync(file, '{"v": 1}\n'), 200);
    await expectGreen(page).finally(() => clearInterval(writer));
  });
});

test('disorder names its source and remedy, and links to the splits', async ({
  page,
  server,
  north,
  signIn,
  check,
}) => {
  await north.deploy(
    'orders',
    `connector Shop = file(path: "shop.jsonl")
connector Bank = file(path: "bank.jsonl")
stream Orders = Order .from(Shop)
stream Payments = Payment .from(Bank)
stream Paid = Order as o -> Payment .partition_by(id) .within(10m) .emit(id: o.id)`,
  );
  const files = join(server.folder, 'state/tenants', north.id, 'files');
  const line = (minute: number) => `{"id": ${minute}, "timestamp": "2020-01-01T09:${minute}:00Z"}\n`;
  appendFileSync(join(files, 'bank.jsonl'), '');
  appendFileSync(join(files, 'shop.jsonl'), line(30) + line(10) + line(31));
  await signIn(north.key);
  await expectIssue(page, 'out_of_order', /Shop delivered 1 event 20.*Paid.*watermark\(out_of_order: 30m\)/);
  await issue(page, 'out_of_order').getByRole('link').click();
  await expect(page.locator('[data-test=splits]').getByRole('row', { name: /Shop/ })).toContainText(/caught up.*10:31/);
  await check();
});

test('a fast clock is named, and verification finds a late device', async ({ page, north, signIn, check }) => {
  const id = await north.deploy(
    'orders',
    'stream Paid = Order as o -> Payment .partition_by(id) .within(10s) .emit(id: o.id)',
  );
  const start = Date.now() - 600_000;
  const at = (event_type: string, second: number, key: number) => ({
    event_type,
    timestamp: start + 1000 * second,
    fields: { id: key },
  });
  const pair = (second: number, key: number) => [at('Order', second, key), at('Payment', second + 1, key)];
  const punctual = Array.from({ length: 60 }, (_, i) => pair(2 * i, i)).flat();
  const events = [...punctual, at('Order', 7800, 700), ...pair(70, 800), ...pair(200, 61)];
  await north.call('POST', `/api/v1/pipelines/${id}/events-batch`, { events });
  await signIn(north.key);
  await expectIssue(page, 'clock_ahead', /clock is .* ahead.*id: 700.*trust_clocks/);
  await page.goto(`/console/pipelines/${id}/verify`);
  await expect(page.locator('[data-test=verification]')).toContainText(/1 missed, 0 false.*per_key: 1m.*no difference/);
  await expect(page.getByRole('row', { name: /Missed.*Paid/ })).toContainText(/id: 800.*late/);
  await check();
});
