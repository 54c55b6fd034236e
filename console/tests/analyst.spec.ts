// The analyst: why this alert, and why not that one?
import { execFileSync } from 'node:child_process';
import { expect, markup, test } from './fixture';
import { event, hot, overheating, reading, trip, unpaid } from './fixture/plant';
import { reachesReceiver, startReceiver } from './fixture/receiver';
import { whyNotAndReplay } from './why';

const otherShapes = `stream Sudden = NOT Noise within 20s -> Knock as k -> Enter as e .within(1h) .not(Leave) .emit(badge: e.badge)
stream Unanswered = Ask as a -> Reply as r .within(5s) .on_timeout(late: true) .emit(late: false)
pattern Checked = (Scan as s AND Weigh as w) within 10s
stream Both = Checked .emit(ok: true)
stream Leaking = Open as o -> Drip+ as d -> Shut as s .within(1m) .emit(drips: count(d))`;

test.use({ serverOptions: { words: reachesReceiver } });

test('the analyst: from a search to the reasons', async ({ page, north, south, signIn, check, picture }) => {
  const pager = await startReceiver();
  const heading = page.getByRole('heading', { level: 1 });
  const alerts = page.locator('[data-test=alert]');
  const list = page.locator('[data-test=alerts]');
  const search = async (fields: Record<string, string>) => {
    await page.getByRole('link', { name: 'Alerts', exact: true }).first().click();
    await expect(page).toHaveURL(/\/alerts$/);
    for (const [label, text] of Object.entries(fields)) await page.getByRole('search').getByLabel(label).fill(text);
    await page.getByRole('button', { name: 'Search' }).click();
  };

  await south.send(await south.deploy('southern-secret', hot), [reading(0, 'southern-machine', 99)]);
  const ovens = await north.deploy('ovens', hot);
  const presses = await north.deploy('presses', overheating(pager.url));
  const shop = await north.deploy('shop', unpaid);
  await north.send(
    ovens,
    Array.from({ length: 2500 }, (_none, i) => reading(i, `oven-${i}`, 91 + (i % 20))),
  );
  await north.send(presses, [...trip(0, 'press-1'), ...trip(1000, markup), ...trip(2000, 'press-3')]);
  await north.send(shop, [
    event(0, 'Order', { order: 1, customer: 'ada' }),
    event(5, 'Order', { order: 2, customer: 'bob' }),
    event(11, 'Payment', { order: 1 }),
    event(60, 'Order', { order: 3, customer: 'cyd' }),
    // Left open, it would become another alert when its deadline passes on a slow machine.
    event(61, 'Payment', { order: 3 }),
  ]);

  await test.step('all alerts of the tenant, and how many are kept', async () => {
    await signIn(north.key, '/alerts');
    await expect(alerts.first()).toContainText('customer: bob');
    await expect(alerts.nth(2)).toContainText(`${markup} tripped`);
    await expect(page.locator('[data-test=kept]')).toContainText(/retained for \d+ days, up to/);
    await expect(page.locator('body')).not.toContainText('southern');
    await check();
    await picture('alerts');
  });

  await test.step('scrolling reaches the oldest with few elements, and Back finds the place again', async () => {
    const oldest = alerts.filter({ hasText: 'oven-0 is' });
    await expect(async () => {
      await list.evaluate((element) => element.scrollTo(0, element.scrollHeight));
      await expect(oldest).toBeInViewport({ timeout: 300 });
    }).toPass({ timeout: 60_000 });
    await expect(page.getByRole('heading', { name: '2,504 alerts' })).toBeVisible();
    expect(await alerts.count()).toBeLessThan(30);
    await oldest.click();
    await expect(heading).toHaveText('oven-0 is at 91 °C');
    await expect(page.locator('[data-test=event]')).toContainText(/machine\s*oven-0/);
    await page.goBack();
    await expect(oldest).toBeInViewport();
    await north.send(ovens, [reading(3000, 'kiln', 150)]);
    await page.getByRole('button', { name: 'Show new alerts' }).click();
    await expect(alerts.first()).toContainText('kiln is at 150 °C');
  });

  await test.step('by value, key, rule and time; the address has the search', async () => {
    await search({ Value: 'machine=oven-77' });
    await expect(alerts).toHaveText([/oven-77 is at 108 °C/]);
    await search({ Value: 'southern' });
    await expect(page.getByText('No alerts match the filters')).toBeVisible();
    await search({ Key: markup });
    await expect(alerts).toHaveCount(1);
    await alerts.click();
    await expect(heading).toHaveText(`${markup} tripped after 3 hot readings`);
    await check();
    await search({ Rule: 'Overheat', From: '2026-03-02T10:10', Until: '2026-03-02T11:00' });
    await expect(page).toHaveURL(/rule=Overheat&from=2026-03-02T09:10:00Z&until=2026-03-02T10:00:00Z/);
    await page.reload();
    await expect(alerts).toHaveText([/press-3/, /onerror/]);
    await expect(page.getByLabel('From (CET)')).toHaveValue(/^2026-03-02T10:10/);
  });

  await test.step('the command of the panel finds the same', async () => {
    await page.getByRole('button', { name: 'Show as command' }).last().click();
    const command = await page.locator('[data-test=command]').innerText();
    expect(command).not.toContain(north.key);
    const env = { PATH: process.env.PATH, VARPULIS_API_KEY: north.key };
    const found = JSON.parse(execFileSync('sh', ['-c', command], { env, encoding: 'utf8', stdio: 'pipe' }));
    expect(found.alerts.map(({ key }: { key: string }) => key)).toEqual(['press-3', markup]);
  });

  await test.step('an alert of what did not come shows the wait', async () => {
    await search({});
    await page.getByRole('search').getByLabel('Pipeline').selectOption('shop');
    await expect(alerts).toHaveCount(1);
    await alerts.click();
    await expect(page.locator('[data-test=step]')).toHaveText([/Order.*bob/s, /NOT Payment.*Did not occur for 30\ss/s]);
    await expect(page.locator('[data-test=absence]')).toBeVisible();
    await expect(page.locator('[data-test=told]')).toContainText('Not routed to any connector');
    await picture('alert-absence');
  });

  await test.step('from an alert to why not, and to a replay', async () => {
    const queryOf = async (name: string) => {
      const href = await page.getByRole('link', { name }).getAttribute('href');
      return Object.fromEntries(new URL(href!, page.url()).searchParams);
    };
    expect(await queryOf('Why not…')).toEqual({
      pipeline: shop,
      rule: 'Unpaid',
      where: 'order == 2',
      around: '2026-03-02T09:00:35Z',
    });
    expect(await queryOf('Replay from here')).toEqual({
      pipeline: shop,
      version: '1',
      from: '2026-03-02T08:59:35Z',
      until: '2026-03-02T09:01:06Z',
    });
    await page.getByRole('link', { name: 'Why not…' }).click();
    await expect(page.getByRole('region', { name: 'Analysis' }).getByRole('status')).toHaveText('Unpaid matched.');
    await page.goBack();
    await page.getByRole('link', { name: 'Replay from here' }).click();
    await expect(page.getByRole('region', { name: 'Baseline: Version 1' })).toContainText('5 events: 1 result');
  });

  await test.step('patterns that look back, give up, come in any order or are very long', async () => {
    const shapes = await north.deploy('shapes', otherShapes);
    await north.send(shapes, [
      event(0, 'Knock', {}),
      event(4, 'Enter', { badge: 7 }),
      event(10, 'Ask', {}),
      event(20, 'Weigh', {}),
      event(23, 'Scan', {}),
      event(30, 'Open', {}),
      ...Array.from({ length: 150 }, (_none, i) => event(31 + i / 10, 'Drip', {})),
      event(50, 'Shut', {}),
    ]);
    const steps = page.locator('[data-test=step]');
    const open = async (rule: string) => {
      await search({ Rule: rule });
      await expect(alerts).toHaveText([new RegExp(rule)]);
      await alerts.click();
    };
    await open('Sudden');
    await expect(steps).toHaveText([
      /NOT Noise.*before the first event/s,
      /Knock/,
      /Enter/,
      /NOT Leave.*Did not occur for 4\ss/s,
    ]);
    await picture('alert-look-back');
    await open('Unanswered');
    await expect(page.getByRole('heading', { name: 'Timed-out match' })).toBeVisible();
    await expect(steps).toHaveText([/Ask/, /Reply.*no event before the timeout/s]);
    await open('Both');
    await expect(page.locator('[data-test=mark]:not(figure *)')).toHaveText(['2', '1']);
    await page.locator('[data-test=mark]:not(figure *)').first().click();
    await expect(page).toHaveURL(/event=2$/);
    await open('Leaking');
    await expect(page.getByText('149 events, results or messages were not stored')).toBeVisible();
  });
  await whyNotAndReplay({ page, north, south, check, picture });
  pager.close();
});
