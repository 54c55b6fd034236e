// On call: acknowledge, resolve and silence alerts.
import { readFileSync } from 'node:fs';
import type { Locator } from '@playwright/test';
import { expect, markup, test, type Caller } from './fixture';
import { reading } from './fixture/plant';

const rules = { Burning: 'critical', Hot: 'high', Warm: 'low' };
const program = Object.entries(rules)
  .map(
    ([name, severity]) =>
      `stream ${name} = Reading .alert(key: machine, severity: "${severity}", message: "{machine} is at {celsius} °C")`,
  )
  .join('\n');

/** 100 alerts of each rule. */
async function flood(tenant: Caller, machines: number): Promise<string> {
  const pipeline = await tenant.deploy('ovens', program);
  await tenant.send(
    pipeline,
    Array.from({ length: 100 }, (_none, i) => reading(i, `oven-${i % machines}`, 95)),
  );
  return pipeline;
}
const countOf = async (tenant: Caller, state: string) =>
  (await tenant.call('GET', `/api/v1/alerts?state=${state}&limit=1000`)).alerts.length;

test.describe('on a phone', () => {
  test.use({ viewport: { width: 360, height: 740 }, hasTouch: true });

  test('300 alerts of 3 rules take at most 6 taps from the first page', async ({ page, north, signIn, check }) => {
    await flood(north, 100);
    await signIn(north.key);
    let taps = 0;
    const tap = async (target: Locator) => {
      await expect(target).toBeInViewport();
      await target.tap();
      taps++;
    };
    await tap(page.locator('.v-app-bar button').first());
    await tap(page.getByRole('navigation').getByRole('link', { name: 'Alerts', exact: true }));
    for (const name of Object.keys(rules)) await tap(page.getByRole('button', { name: `Acknowledge: ${name}` }));
    await expect(page.getByText('100 acknowledged')).toHaveCount(3);
    expect(await countOf(north, 'acknowledged')).toBe(300);
    expect(taps).toBeLessThanOrEqual(6);
    await check();
  });
});

test('groups, history and silences by keyboard', async ({ page, north, signIn, check, picture }) => {
  const pipeline = await flood(north, 2);
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const link = (name: string) => page.getByRole('link', { name, exact: true });
  const groups = page.locator('[data-test=alert-group]');
  const dialog = page.getByRole('dialog');
  const press = async (target: Locator) => {
    await target.waitFor();
    for (let tabs = 0; !(await target.evaluate((element) => element === document.activeElement)); tabs++) {
      expect(tabs, 'Tab reaches it').toBeLessThan(80);
      await page.keyboard.press('Tab');
    }
    await page.keyboard.press('Enter');
  };
  const exported = async () => {
    const download = page.waitForEvent('download');
    await button('Export CSV').last().press('Enter');
    return readFileSync(await (await download).path(), 'utf8')
      .trim()
      .split('\r\n');
  };

  await test.step("the list shows a colleague's change, and exports all pages", async () => {
    await signIn(north.key, '/alerts');
    const newest = page.locator('[data-test=alert]').first();
    await expect(newest).toContainText('Warm');
    await north.call('POST', '/api/v1/alert-rules/acknowledge', { rule: 'Warm' });
    await expect(newest).toContainText('acknowledged · Warm');
    await picture('triage');
    await page.getByLabel('State').selectOption('open');
    await expect(newest).toContainText('Hot');
    expect(await exported()).toHaveLength(201);
  });

  await test.step('an alert that arrives during the confirmation stays open', async () => {
    await link('Hot').press('Enter');
    await expect(groups).toHaveCount(2);
    await press(button('Acknowledge: Hot · oven-1'));
    await expect(dialog).toContainText('Acknowledge 50 alerts');
    await north.send(pipeline, [reading(200, 'oven-1', 99)]);
    await check();
    await page.keyboard.type('on my way\n');
    await expect(groups.first()).toContainText('1 open, 50 acknowledged');
    await check();
    await picture('alert-groups');
    expect(await exported()).toHaveLength(3);
  });

  await test.step('the history has the comment', async () => {
    await press(link('Hot · oven-1'));
    await press(button('Resolve: this alert'));
    await page.keyboard.type(`${markup}\n`);
    await expect(page.getByRole('row', { name: /^resolved/ })).toContainText(markup);
    await expect(groups).toContainText('50 acknowledged, 1 resolved');
    await check();
    await picture('alert-history');
  });

  await test.step('a silence is created, applies and is ended', async () => {
    await press(button('Silence: this alert'));
    await expect(dialog.getByLabel('Key', { exact: true })).toHaveValue('oven-1');
    await check();
    await picture('silence-dialog');
    await press(button('Silence'));
    await expect(groups).toContainText('silenced');
    await north.send(pipeline, [reading(201, 'oven-1', 99)]);
    expect((await north.call('GET', '/api/v1/alerts?rule=Hot')).alerts[0].silenced).toBe(true);
    await page.goto('/console/alerts/silences');
    await expect(page.getByRole('row', { name: /oven-1/ })).toContainText('ovens');
    await check();
    await picture('silences');
    await press(button('End silence: Hot · oven-1'));
    await press(button('End silence'));
    await expect(page.getByText('No active silences')).toBeVisible();
  });

  await test.step('a viewer has no actions', async () => {
    await signIn(await north.newKey('read'), '/alerts/groups');
    await expect(groups).toHaveCount(6);
    await expect(groups.getByRole('button')).toHaveCount(0);
  });
});

test.describe('in German', () => {
  test.use({ locale: 'de-DE' });

  test('a rule is resolved and silenced, and groups have pages', async ({ page, north, signIn, picture }) => {
    await flood(north, 13);
    await signIn(north.key, '/alerts');
    for (const name of ['Stummschalten', 'Erledigen']) {
      await page.getByRole('button', { name: `${name}: Warm` }).click();
      await page.getByRole('dialog').getByRole('button', { name }).click();
    }
    await expect(page.locator('[data-test=alert-rule]')).toHaveCount(2);
    expect(await countOf(north, 'resolved')).toBe(100);
    await picture('triage-de');
    await page.getByRole('link', { name: 'Gruppen' }).click();
    await page.getByRole('button', { name: 'Ältere Gruppen' }).click();
    await expect(page.locator('[data-test=alert-group]')).toHaveCount(1);
    await page.getByRole('link', { name: 'Stummschaltungen' }).click();
    await expect(page.getByRole('row', { name: /Warm/ })).toContainText('Alle');
    await picture('silences-de');
  });
});
