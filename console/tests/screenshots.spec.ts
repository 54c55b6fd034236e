// The screenshots of the manual, which `./dev docs --screenshots` compresses into docs/.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, pictures, test, type Event } from './fixture';
import { settle } from './fixture/guards';
import { event, hot, overheating, reading, trip } from './fixture/plant';
import { reachesReceiver, startReceiver } from './fixture/receiver';
import { button, panel } from './steps';

test.use({ serverOptions: { words: reachesReceiver } });

test('every screenshot of the manual is captured', async ({ page, north, signIn }) => {
  const captured: string[] = [];
  const capture = async (name: string, width: number, height: number) => {
    await page.setViewportSize({ width, height });
    await page.mouse.move(0, 0);
    await settle(page);
    await page.evaluate(() => scrollTo(0, 0));
    await page.screenshot({ path: join(pictures, name), animations: 'disabled' });
    captured.push(name);
  };
  const heading = page.getByRole('heading', { level: 1 });
  const alerts = page.locator('[data-test=alert]');

  await test.step('guided start', async () => {
    await signIn(north.key, '/start');
    await button(page, 'Use example data').click();
    await button(page, 'Choose a question').click();
    await expect(page.locator('[data-test=mark]')).toHaveCount(2);
    await capture('start.png', 1600, 1210);
  });

  const pager = await startReceiver();
  pager.status = 503;
  const ovens = await north.deploy('ovens', hot);
  const presses = await north.deploy('presses', overheating(pager.url));
  // Event times should be close to the times that the server adds.
  const shift = Date.now() - Date.parse(reading(900, '', 0).timestamp!);
  const send = (id: string, events: Event[]) =>
    north.send(
      id,
      events.map((each) => ({ ...each, timestamp: new Date(Date.parse(each.timestamp!) + shift).toISOString() })),
    );
  await send(
    ovens,
    [88, 93, 85, 97, 104].map((celsius, i) => reading(60 * i, `oven-${1 + (i % 3)}`, celsius)),
  );

  await test.step('pipeline', async () => {
    await page.goto(`/console/pipelines/${presses}?stream=Overheat`);
    const sample = panel(page, 'Sample output of Overheat');
    await expect(sample).toContainText('No rows emitted');
    await send(presses, trip(0, 'press-2'));
    await expect(sample).toContainText('press-2');
    await expect(page.locator('[data-test=cause-sink]')).toBeVisible();
    await capture('pipeline.png', 1600, 1056);
  });

  await test.step('overview and alert', async () => {
    await page.goto('/console/');
    await expect(heading).toContainText('1 pipeline lagging');
    await expect(alerts).toHaveCount(4);
    await capture('shift.png', 1600, 780);
    await alerts.filter({ hasText: 'press-2' }).press('Enter');
    await expect(page.locator('[data-test=mark]:not(figure *)')).toHaveCount(5);
    await capture('alert.png', 800, 1176);
  });

  await test.step('editor', async () => {
    // Monaco highlights in idle callbacks, which a busy host can withhold. Without them, it uses timers.
    await page.addInitScript('window.requestIdleCallback = undefined');
    await page.goto(`/console/rules/${ovens}`);
    await expect(page.getByText('No problems found.')).toBeVisible();
    await expect(panel(page, 'Sample results')).toContainText('3 alerts');
    await expect(page.locator('.view-line').getByText('stream', { exact: true }), 'highlighting').toBeVisible();
    await capture('editor.png', 1600, 944);
  });

  await test.step('why not', async () => {
    await send(presses, [...trip(420, 'press-1').slice(0, -1), event(820, 'Tripped', { machine: 'press-1', code: 0 })]);
    await page.goto(`/console/why?pipeline=${presses}`);
    await expect(page.getByRole('combobox', { name: 'Rule' })).toHaveValue('Overheat');
    await page.getByLabel('Event filter').fill('machine == "press-1"');
    await button(page, 'Analyze').click();
    await expect(page.locator('[data-test=changes]')).toContainText('code');
    await capture('why-not.png', 1600, 826);
  });

  await test.step('phone', async () => {
    await button(page, 'Account and settings').click();
    await page.getByLabel('Theme').selectOption('dark');
    await page.getByLabel('Language').selectOption('de');
    await expect(page.locator('html')).toHaveAttribute('lang', 'de');
    await page.goto('/console/');
    await expect(heading).toContainText('1 Pipeline verzögert');
    await expect(alerts).toHaveCount(4);
    await capture('shift-telephone.png', 360, 810);
  });

  expect(captured).toEqual(
    expect.arrayContaining(readdirSync(new URL('../../docs/guide/pictures/console', import.meta.url))),
  );
});
