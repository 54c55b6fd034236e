// On shift: is all well, and what happened?
import { expect, markup, test } from './fixture';
import { bytesLoaded, hot, overheating, reading, trip } from './fixture/plant';
import { reachesReceiver, startReceiver } from './fixture/receiver';

test.use({ serverOptions: { words: reachesReceiver } });

test('on shift: from the first look to the events of an alert', async ({
  page,
  server,
  north,
  south,
  signIn,
  check,
  picture,
}) => {
  const pager = await startReceiver();
  const sentence = page.getByRole('heading', { level: 1 });
  const alerts = page.locator('[data-test=alert]');
  const secret = await south.deploy('southern-secret', hot);
  await south.send(secret, [reading(0, 'southern-machine', 99)]);

  await test.step('a tenant without pipelines is told how to begin, in a small first view', async () => {
    await signIn(north.key);
    await expect(sentence).toHaveText('No pipeline is deployed yet');
    await expect(page.getByText('varpulis deploy -f rules.vpl')).toBeVisible();
    await check();
  });

  const ovens = await north.deploy('ovens', hot);
  const presses = await north.deploy('presses', overheating(pager.url));

  await test.step('pipelines and alerts appear by themselves', async () => {
    await expect(sentence).toHaveText('All 2 pipelines are healthy');
    await expect(page.getByText('No alerts yet.')).toBeVisible();
    await north.send(ovens, [reading(0, markup, 95)]);
    await expect(alerts).toHaveCount(1);
    await expect(alerts).toContainText(`${markup} is at 95 °C`);
    await expect(page.locator('[data-test=announcement]')).toHaveText(`New alert: ${markup} is at 95 °C`);
    await expect(page.locator('[data-test=tile-events]')).toContainText('1');
    await expect(page.locator('body')).not.toContainText('southern');
    await check();
    const bytes = await bytesLoaded(page);
    expect(bytes, 'the first view with the sign-in before it').toBeLessThan(300_000);
    expect(bytes).toBeGreaterThan(50_000);
  });

  await test.step('the list stays short, and can be held still', async () => {
    await north.send(
      ovens,
      Array.from({ length: 40 }, (_none, i) => reading(1 + i, `oven-${i % 7}`, 91 + i)),
    );
    await expect(alerts.first()).toContainText('oven-4 is at 130 °C');
    await expect(alerts).toHaveCount(10);
    await page.getByRole('button', { name: 'Pause live updates' }).click();
    await north.send(ovens, [reading(50, 'kiln', 140)]);
    await expect(page.getByText('new alerts available')).toBeVisible();
    await expect(alerts.first()).toContainText('oven-4');
    await page.getByRole('button', { name: 'Pause live updates' }).click();
    await expect(alerts.first()).toContainText('kiln is at 140 °C');
    await expect(alerts.nth(1)).toContainText('oven-4 is at 130 °C');
  });

  await test.step('the sentence names the cause, and the pipeline in trouble stands first', async () => {
    pager.status = 503;
    await north.send(presses, trip(60, 'press-2'));
    await expect(sentence).toHaveText(/^1 pipeline lagging: sink Pager .*; 1 healthy$/);
    await expect(page).toHaveTitle(/^1 pipeline lagging/);
    await expect(page.locator('[data-test=pipeline]').first()).toContainText(/presses\s*lagging/);
    await expect(alerts.first()).toContainText('press-2 tripped after 3 hot readings');
    await picture('shift');
    await page.getByRole('button', { name: 'Details of presses' }).click();
    await expect(page).toHaveURL(new RegExp(`open=${presses}`));
    await expect(page.getByRole('table', { name: 'Output' })).toContainText('Pager');
    await expect(page.locator('[data-test=details] pre')).toContainText('stream Overheat');
    await check();
    await picture('shift-details');
  });

  await test.step('in German and in the dark; the cause stays in the words of the server', async () => {
    await page.getByRole('button', { name: 'Account and settings' }).click();
    await page.getByLabel('Theme').selectOption('dark');
    await page.getByLabel('Language').selectOption('de');
    await expect(sentence).toHaveText('1 Pipeline verzögert: presses; 1 Pipeline fehlerfrei');
    await expect(page.locator('html')).toHaveAttribute('lang', 'de');
    await expect(page.locator('[data-test=pipeline] .status [lang=en]')).toContainText('Pager');
    await check();
    await page.reload();
    await expect(page.getByRole('table', { name: 'Ausgang' })).toContainText('Pager');
    await expect(page.locator('.v-application')).toHaveClass(/v-theme--dark/);
    await page.getByRole('button', { name: 'Details zu presses' }).click();
    await picture('shift-dark-german');
    await page.getByRole('button', { name: 'Konto und Einstellungen' }).click();
    await page.getByLabel('Design').selectOption('light');
    await page.getByLabel('Sprache').selectOption('en');
    await page.keyboard.press('Escape');
  });

  await test.step('by keys to the alert: its match, its events, who was told', async () => {
    pager.status = 200;
    await alerts.first().press('Enter');
    await expect(sentence).toHaveText('press-2 tripped after 3 hot readings');
    await expect(page.locator('[data-test=step] h3')).toHaveText(['Started', 'Reading', 'NOT Cooled', 'Tripped']);
    await expect(page.locator('[data-test=step]').nth(1)).toContainText('where celsius > 90');
    await expect(page.locator('[data-test=step]').nth(2)).toContainText('Did not occur for 1 min 50 s');
    await expect(page.locator('[data-test=mark]:not(figure *)')).toHaveText(['1', '2', '3', '4', '5']);
    await expect(page.locator('[data-test=alert-chart]')).toContainText('celsius > 90');
    await expect(page.locator('[data-test=limit]')).toHaveText('deadline after 10 min');
    await expect(page.locator('[data-test=event]').nth(2)).toContainText(/10:04:20\.000 CET.*celsius\s*97\.5/s);
    await expect(page.locator('[data-test=told]')).toContainText('Pager');
    await check();
    await picture('alert');
    await page.locator('[data-test=zone]').click();
    await expect(page.locator('[data-test=event]').nth(2)).toContainText('09:04:20.000 UTC');
  });

  await test.step('its link shows it to a colleague, and not to another tenant', async () => {
    await page.getByRole('button', { name: 'Copy link' }).click();
    await expect(page.locator('[data-test=notice]')).toHaveText('Copied.');
    const path = (await page.evaluate(() => navigator.clipboard.readText())).replace(`${server.url}/console`, '');
    await signIn(south.key, path);

    await expect(page.getByText('Alert not found')).toBeVisible();
    await signIn(await north.newKey('read'), path);
    await expect(sentence).toHaveText('press-2 tripped after 3 hot readings');
  });

  await test.step('the page says when the server is away, and goes on when it is back', async () => {
    await page.getByRole('link', { name: 'Overview' }).click();
    await expect(alerts).toHaveCount(10);
    await server.stop();
    await expect(page.getByText(/cannot be reached\. Showing data as of/)).toBeVisible();
    await server.start();
    await north.send(ovens, [reading(900, 'dryer', 92)]);
    await expect(alerts.first()).toContainText('dryer is at 92 °C');
    await expect(page.getByText(/Showing data as of/)).toBeHidden();
  });
  pager.close();
});
