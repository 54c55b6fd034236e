// The chart of an alert, the histogram of the list, and the history of a pipeline.
import type { Page } from '@playwright/test';
import { expect, markup, test } from './fixture';
import { at, event, hot, reading } from './fixture/plant';

const limit = 'Limits[[store, freezer]].max';
const source = `table Limits = file("limits.csv") .key(store, freezer)
stream High = Reading .partition_by(store, freezer) .where(celsius > ${limit} and prev(celsius) <= ${limit})
stream Warm = High as start -> NOT Reading where celsius <= ${limit}
    .partition_by(store, freezer)
    .within(10m)
    .emit(store: start.store, freezer: start.freezer, since: start.timestamp)
    .alert(key: [store, freezer], message: "Freezer {freezer} is warm")`;
const files = [{ path: 'limits.csv', content: `store,freezer,max\n${markup},1,-10\n${markup},2,-15\n` }];

/** Freezer 2 is warm from minute 40 to 60. */
const readings = Array.from({ length: 90 }, (_none, minute) =>
  [1, 2].map((freezer) =>
    event(60 * minute, 'Reading', {
      store: markup,
      freezer,
      celsius: (freezer === 2 && minute >= 40 && minute < 60 ? -9 : -20) + Math.sin(minute),
      [markup]: minute,
    }),
  ),
).flat();

async function inBothThemes(
  page: Page,
  name: string,
  picture: (name: string) => Promise<void>,
  check: () => Promise<void>,
) {
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    await check();
    await picture(`${name}-${colorScheme}`);
  }
}

test("an alert shows its key's curve and links to its state", async ({ page, north, signIn, check, picture }) => {
  const { id } = await north.call('POST', '/api/v1/pipelines', { name: 'freezers', source, files });
  await north.send(id, readings);
  await signIn(north.key, '/alerts');
  await page.locator('[data-test=alert]').click();
  const chart = page.locator('[data-test=alert-chart]');
  await expect(chart.getByRole('img')).toHaveAccessibleName('Chart of celsius with 90 values');
  await expect(chart).toContainText('celsius > -15');
  await expect(chart.locator('[data-test=mark]')).toHaveCount(1);
  await expect(page.locator('[data-test=values-subject]')).toContainText(`store = ${markup}, freezer = 2`);
  await inBothThemes(page, 'alert-values', picture, check);

  await page.getByLabel('Field').selectOption({ label: markup });
  await page.reload();
  await expect(chart.getByRole('img')).toHaveAccessibleName(`Chart of ${markup} with 90 values`);
  await expect(chart.locator('[data-test=threshold]')).toHaveCount(0);
  await check();

  await page.locator('[data-test=key-state]').click();
  await expect(page).toHaveURL(
    (url) => url.pathname.endsWith('/state') && url.searchParams.get('key') === `["${markup}", 2]`,
  );
});

test.describe('without a recording', () => {
  test.use({ serverOptions: { words: ['--max-recording', '0'] }, locale: 'de-DE' });

  test('the matched event and the threshold remain', async ({ page, north, signIn, picture }) => {
    await north.send(await north.deploy('ovens', hot), [reading(0, 'oven', 95)]);
    await signIn(north.key, '/alerts');
    await page.locator('[data-test=alert]').click();
    await expect(page.locator('[data-test=values-note]')).toContainText('Aufzeichnung ist ausgeschaltet');
    await expect(
      page.locator('[data-test=alert-chart]').locator('[data-test=mark], [data-test=threshold]'),
    ).toHaveCount(2);
    await picture('alert-unrecorded');
  });
});

test('a bar or a relative range narrows the list', async ({ page, north, signIn, check, picture }) => {
  const id = await north.deploy('ovens', hot);
  const total = page.locator('[data-test=histogram-total]');
  // Minute n has n + 1 alerts.
  const minutes = Array.from({ length: 40 }, (_none, minute) =>
    Array(minute + 1).fill(reading(60 * minute, 'oven', 95)),
  );
  await north.send(id, minutes.flat());
  await signIn(north.key, '/alerts');
  await expect(total).toHaveText('Total: 820');
  await inBothThemes(page, 'alert-histogram', picture, check);

  await page.locator('[data-test=select-bar]').focus();
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.press('Enter');
  await expect(total).toHaveText('Total: 39');
  await expect(page.getByRole('heading', { name: '39 alerts' })).toBeVisible();
  expect(Date.parse(new URL(page.url()).searchParams.get('from')!)).toBe(Date.parse(at(60 * 38)));
  await page.goBack();
  await expect(total).toHaveText('Total: 820');

  const ago = (minutes: number) => ({
    ...reading(0, 'kiln', 99),
    timestamp: new Date(Date.now() - minutes * 60_000).toISOString(),
  });
  await north.send(id, [ago(30), ago(1)]);
  await expect(total).toHaveText('Total: 822');
  await page.getByLabel('Time range').selectOption('1h');
  await expect(total).toHaveText('Total: 2');
  await page.getByLabel('Time range').selectOption('15m');
  await expect(page).toHaveURL(/\/alerts\?last=15m$/);
  await page.reload();
  await expect(page.locator('[data-test=alert]')).toHaveCount(1);
  await check();
});

test('a pipeline with open alerts is healthy, and has rates from before the visit', async ({
  page,
  north,
  signIn,
  check,
  picture,
}) => {
  const id = await north.deploy('ovens', hot);
  await north.send(id, Array(30).fill(reading(0, 'oven', 95)));
  const counted = async () =>
    (await north.call('GET', `/api/v1/pipelines/${id}/rates`)).points.reduce(
      (sum: number, { events }: any) => sum + events,
      0,
    );
  await expect.poll(counted).toBe(30);
  await signIn(north.key, `/pipelines/${id}`);
  await expect(page.locator('[data-test=status]')).toHaveText(/^healthy\s*Healthy\s*30 open alerts$/);
  await page.locator('[data-test=throughput]').hover({ position: { x: 1, y: 50 } });
  await expect(page.locator('[data-test=throughput]')).toContainText(/Events: [1-9]/);
  await inBothThemes(page, 'pipeline-rates', picture, check);
  await page.goto('/console/pipelines');
  await expect(page.getByRole('row', { name: /ovens/ })).toContainText('healthy');
  await inBothThemes(page, 'pipelines-alerts', picture, check);
  await page.goto('/console/');
  await expect(page.locator('[data-test=open-alerts]')).toHaveText(['30 open alerts', '30 open alerts']);
  await inBothThemes(page, 'overview-alerts', picture, check);
});
