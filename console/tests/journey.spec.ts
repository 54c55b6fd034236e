// From a CSV file with a two-column key and a table of limits to a notification, the alert's chart and the key's state.
import { expect, test } from './fixture';
import { reachesReceiver, startReceiver } from './fixture/receiver';
import {
  chooseLimits,
  chooseReadings,
  freezersCsv,
  hostileStore,
  limitColumn,
  limitsCsv,
  temperature,
} from './freezers';
import { agree, button, panel, row } from './steps';

test.use({ serverOptions: { words: reachesReceiver } });

test('a file and a table of limits lead to a notification, a chart and the state of the key', async ({
  page,
  north,
  signIn,
  check,
  picture,
}) => {
  const receiver = await startReceiver();
  const texts = () => receiver.bodies.map((body) => JSON.parse(body).text);
  const results = panel(page, 'Results for your file');
  const start = Math.floor(Date.now() / 60_000 - 260) * 60_000;
  const freezer = `${hostileStore} / 2`;

  await test.step('the key of two columns is found', async () => {
    await signIn(north.key, '/start');
    await chooseReadings(page, freezersCsv(start));
    await expect(row(page, temperature)).toBeVisible();
    await check();
    await button(page, 'Choose a question').click();
    await page.getByRole('radio', { name: /^Stays high/ }).check();
    await expect(results).toContainText('Each Store + Freezer is checked separately');
    await expect(page.locator('[data-test=repeats]')).toHaveCount(0);
  });

  await test.step('the table supplies the limits, and the key that it lacks is reported', async () => {
    await chooseLimits(page, limitsCsv);
    await expect(page.getByLabel('Column with the threshold')).toHaveValue(limitColumn);
    await expect(page.getByLabel('Column for Freezer')).toHaveValue('Nr');
    await page.getByLabel('Unit').selectOption('minutes');
    await page.getByLabel('Duration').fill('10');
    await expect(button(results, /has been above/)).toHaveText([new RegExp('above -12.5 for 10m')]);
    await expect(results).toContainText(`${freezer}: ${temperature} has been above`);
    await expect(results).toContainText('1 alert in 960 rows');
    await expect(page.locator('[data-test=missing-limits]').getByRole('listitem')).toHaveText(['South / 2']);
    await expect(page.locator('[data-test=threshold]')).toHaveCount(3);
    await check();
    await picture('journey-question');
  });

  await test.step('a test notification reaches the webhook', async () => {
    await button(page, 'Connect a source').click();
    await page.getByRole('radio', { name: /^Webhook/ }).check();
    await page.getByLabel('URL', { exact: true }).fill(receiver.url);
    await button(page, 'Send a test notification').click();
    await expect(page.locator('[data-test=test-outcome]')).toContainText('accepted the test notification');
    expect(texts()).toEqual(['This is a test notification from Varpulis.']);
    await check();
    await picture('journey-destination');
  });

  const stored = panel(page, 'Latest alerts').getByRole('link', { name: /has been above/ });
  await test.step('a live excursion is notified, and the history is not', async () => {
    await button(page, 'Deploy').click();
    await agree(page, 'Uploads limits.csv', 'Deploy');
    await expect(page.getByText('Imported 960 of 960 rows.')).toBeVisible();
    await expect(stored).toHaveText([/^\[backfill\]/]);
    const [{ id }] = (await north.call('GET', '/api/v1/pipelines')).pipelines;
    // Freezer 1 has the same temperatures, but a higher limit.
    const events = [-20, -19, -11, -10, -9, -8, -8, -7, -7, -8, -8, -9, -9, -10, -18].flatMap((celsius, index) =>
      [1, 2].map((Freezer) => ({
        event_type: 'Freezers',
        timestamp: new Date(start + (250 + index) * 60_000).toISOString(),
        fields: { Store: hostileStore, Freezer, [temperature]: celsius },
      })),
    );
    await north.send(id, events);
    await expect.poll(() => texts().slice(1)).toEqual([`${freezer}: ${temperature} has been above -12.5 for 10m`]);
    await expect(stored).toHaveCount(2);
    await check();
    await picture('journey-deployed');
  });

  await test.step('the alert shows its curve and its times', async () => {
    await stored.first().click();
    const chart = page.locator('[data-test=alert-chart]');
    await expect(chart.locator('[data-test=series]')).toHaveCount(1);
    await expect(chart.locator('[data-test=threshold]')).toHaveCount(1);
    await expect(chart).toContainText('-12.5');
    await expect(page.getByRole('main')).toContainText(hostileStore);
    await expect(page.getByRole('main')).not.toContainText(/\d{19}|_start/);
    await check();
    await picture('journey-alert');
  });

  await test.step('the state of its key is one click away', async () => {
    await page.locator('[data-test=key-state]').click();
    // The latest reading of that freezer, and nothing of the other store.
    await expect(row(page, hostileStore).filter({ hasText: '-18' })).toHaveCount(1);
    await expect(row(page, 'South')).toHaveCount(0);
    await check();
    await picture('journey-state');
  });
  expect(receiver.requests).toBe(2);
  receiver.close();
});
