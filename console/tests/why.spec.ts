// The analysis of negations, and of pipelines with uploaded files.
import { expect, markup, test, type Event } from './fixture';

const at = (minute: number) => `2026-03-02T09:${String(minute).padStart(2, '0')}:00Z`;
const reading = (minute: number, celsius: number, oven = markup): Event => ({
  event_type: 'Reading',
  timestamp: at(minute),
  fields: { oven, celsius },
});

const staysHot = `stream StaysHot = Reading where celsius > 90 as start
    -> NOT Reading where celsius <= 90
    .partition_by(oven)
    .within(10m)
    .emit(oven: oven)`;
const hot = [0, 1, 2, 3].map((minute) => reading(minute, 95));
const cool = [4, 5, 6, 7, 8, 9, 10, 30].map((minute) => reading(minute, 70));

test('all events that prevent a match are shown', async ({ page, north, signIn, check, picture }) => {
  const id = await north.deploy('ovens', staysHot);
  await north.send(id, [...hot, ...cool]);
  await signIn(north.key, `/why?pipeline=${id}&rule=StaysHot`);
  const changes = page.locator('[data-test=changes]');
  await expect(changes).toContainText('none of these 7 events had occurred: NOT Reading where celsius <= 90 forbids');
  await expect(changes).toContainText(markup);
  await expect(changes).toContainText('and 2 more');
  await expect(page.locator('[data-test=nearest]')).toContainText('the forbidden Reading at 2026-03-02 10:04:00 CET');
  await expect(page.locator('[data-test=others]')).toHaveText('Other attempts: 1 canceled by a forbidden event.');
  expect(await page.getByRole('main').innerText()).not.toMatch(/\bevent \d|\dT\d\d:/);
  await check();
  await picture('why-not-forbidden');
});

test.describe('in German', () => {
  test.use({ locale: 'de-DE', colorScheme: 'dark' });

  test('times and durations are formatted', async ({ page, north, signIn, check, picture }) => {
    const timed = 'stream Timed = Reading .select(oven: oven, celsius: celsius, seen: timestamp, hold: 90s)\n';
    const id = await north.deploy('ovens', timed + staysHot.replaceAll('Reading', 'Timed'));
    await north.send(id, [hot[0], cool[0], cool.at(-1)!]);
    await signIn(north.key, `/why?pipeline=${id}&rule=StaysHot`);
    await expect(page.locator('[data-test=changes]')).toContainText(
      /ohne dieses Ereignis.*seen\s*2026-03-02 10:04:00.*hold\s*1\smin/s,
    );
    await check();
    await picture('why-not-forbidden-de');
  });
});

test('uploaded tables serve why not, replay and backtest', async ({ page, north, signIn, check, picture }) => {
  const source = `table Limits = file("limits.csv") .key(oven)
stream TooHot = Reading .where(celsius > Limits[oven].highest) .emit(oven: oven)`;
  const limits = (highest: number) => [{ path: 'limits.csv', content: `oven,highest\nkiln,${highest}\n` }];
  const { id } = await north.call('POST', '/api/v1/pipelines', { name: 'kilns', source, files: limits(100) });
  await north.send(
    id,
    [60, 97, 50, 40, 96, 30].map((celsius, index) => reading(10 * index, celsius, 'kiln')),
  );
  await north.call('POST', `/api/v1/pipelines/${id}/files`, { files: limits(90) });
  const analysis = page.getByRole('region', { name: 'Analysis' });

  await signIn(north.key, `/why?pipeline=${id}&rule=TooHot&version=1`);
  await expect(page.locator('[data-test=changes]')).toContainText('97 is 3 below 100');
  await page.getByRole('combobox', { name: 'Program' }).selectOption('2');
  await expect(analysis.getByRole('status')).toHaveText('Events passed TooHot.');

  await page.goto(`/console/replay?pipeline=${id}&version=1`);
  await expect(page.getByRole('region', { name: 'Baseline: Version 1' })).toContainText('0 results');
  await expect(page.getByRole('region', { name: 'In the editor: Version 2' })).toContainText('2 results');
  await expect(page.getByText('Each runs with the uploaded files of its version')).toBeVisible();
  await check();
  await picture('replay-files');

  await page.goto(`/console/backtest?pipeline=${id}`);
  await page.getByLabel('Incidents as CSV').fill(`start,end\n${at(9)},${at(11)}\n${at(39)},${at(41)}\n`);
  await page.getByRole('button', { name: 'Run backtest' }).click();
  await expect(page.getByRole('region', { name: 'Scores' }).getByRole('status')).toContainText('F1 100%');
});
