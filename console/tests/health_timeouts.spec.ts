// Health issues that appear or clear only after a timeout.
import { expect, test } from './fixture';
import { event, hot, reading } from './fixture/plant';
import { expectGreen, expectIssue, expectNotGreen, issue, sendNormal } from './health';

test('a frozen server makes every page stale', async ({ page, server, north, signIn, check, picture }) => {
  const banner = page.locator('[data-test=stale]');
  await sendNormal(north, await north.deploy('ovens', hot));
  let connections = 0;
  page.on('request', (request) => (connections += Number(request.url().includes('/api/v1/live'))));
  await signIn(north.key, '/pipelines');
  await expect(page.getByRole('table')).toContainText('healthy');
  await page.getByRole('link', { name: 'Overview' }).click();
  await page.waitForTimeout(20_000); // only heartbeats arrive
  await expectGreen(page);
  expect(connections).toBe(1);

  server.signal('SIGSTOP');
  await expect(banner).toContainText(/stale.*as of \d\d:\d\d:\d\d/s);
  await expectNotGreen(page);
  await expect(page.locator('main')).not.toContainText(/healthy/i);
  await check();
  await picture('health-stale');
  await page.goBack();
  await expect(page.getByRole('table')).toContainText('unknown');
  await expect(page.locator('main')).not.toContainText(/healthy/i);
  await expect(banner).toBeVisible();
  await page.goForward();

  server.signal('SIGCONT');
  await expectGreen(page);
});

test('HTTP input is judged by a history that was collected with no page open', async ({ page, north, signIn }) => {
  const ovens = await north.deploy('ovens', hot);
  for (let i = 0; i < 30; i++) {
    await sendNormal(north, ovens);
    await page.waitForTimeout(500);
  }
  // On a busy host, signing in can take longer than the learned limit.
  expect((await north.call('GET', '/api/v1/overview')).level).toBe('ok');
  await signIn(north.key);
  await expectIssue(page, 'source_silent', 'HTTP input has been silent since');
  await sendNormal(north, ovens);
  await expectGreen(page);
});

test('requests that are rejected for quota', async ({ page, server, north, signIn }) => {
  const ovens = await north.deploy('ovens', hot);
  await sendNormal(north, ovens);
  await signIn(north.key);
  await expectGreen(page);
  await server.administrator.call('PUT', `/api/v1/admin/tenants/${north.id}/limits`, { events_per_second_limit: 5 });
  await expect(() => expect(sendNormal(north, ovens, 50)).rejects.toThrow('429')).toPass();
  await expectIssue(page, 'quota_limited', 'quota');
  await expectGreen(page);
});

test('several issues, the worst first, in both languages', async ({ page, server, north, signIn, check, picture }) => {
  const ovens = await north.deploy('ovens', hot);
  const presses = await north.deploy('presses', 'stream Trip = Tripped .alert(message: "Trip", severity: "critical")');
  await north.send(ovens, [...Array(30).fill(reading(0, 'oven', 95)), ...Array(9).fill(event(0, 'Reading', {}))]);
  await north.send(presses, [event(0, 'Tripped', {})]);
  await server.administrator.call('PUT', `/api/v1/admin/tenants/${north.id}/limits`, { monthly_event_limit: 40 });
  await signIn(north.key);
  await expect(page.locator('[data-test^=issue-] a')).toHaveText([/monthly quota of 40 events/, /dropped 9 of 39/]);
  await expect(page.locator('[data-test=open-alerts]')).toHaveText([
    '31 open alerts, 1 critical',
    '30 open alerts',
    '1 open alert, 1 critical',
  ]);
  await check();
  await picture('health-issues');

  await page.getByRole('button', { name: 'Account and settings' }).click();
  await page.getByLabel('Theme').selectOption('dark');
  await page.getByLabel('Language').selectOption('de');
  await page.keyboard.press('Escape');
  await expect(page.locator('[data-test=open-alerts]').first()).toHaveText('31 offene Alarme, 1 kritisch');
  await check();
  await picture('health-issues-german');
  await issue(page, 'rows_dropped').getByRole('link').press('Enter');
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('ovens');
  await expect(issue(page, 'rows_dropped')).toContainText('9 von 39');
  await check();
  await picture('health-pipeline');
});
