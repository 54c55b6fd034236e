// A pipeline written in SQL.
import { replace } from './editor';
import { expect, test } from './fixture';

const source = `-- A dip
CREATE VIEW Dips AS SELECT * FROM Tick MATCH_RECOGNIZE (
  PARTITION BY symbol ORDER BY ts
  MEASURES LAST(DOWN.price) AS bottom
  PATTERN (HIGH DOWN+ UP) WITHIN INTERVAL '1' HOUR
  DEFINE DOWN AS price < PREV(price), UP AS price > PREV(price)
)`;

test('SQL is highlighted and checked, and its alerts show their events', async ({
  page,
  north,
  signIn,
  check,
  picture,
}) => {
  const id = await north.deploy('dips', source);
  await signIn(north.key, `/rules/${id}`);
  await expect(page.getByText('No problems found.')).toBeVisible();
  await expect(page.locator('.view-line').getByText('MEASURES')).toHaveCSS('color', 'rgb(122, 47, 181)');
  await expect(page.getByRole('button', { name: 'Format', exact: true })).toBeHidden();
  await replace(page, 'PATTERN', 'WRONG');
  await expect(page.locator('[data-test=finding]')).toContainText(/error\s*Line 5/);

  const tick = (price: number, minute: number) => ({
    event_type: 'Tick',
    fields: { ts: `2026-03-02T09:0${minute}:00Z`, symbol: 'x', price },
  });
  await north.send(id, [731, 529, 317, 643].map(tick));
  const alerts = async () => (await north.call('GET', '/api/v1/alerts')).alerts;
  await expect.poll(alerts).toHaveLength(1);
  await page.goto(`/console/alerts/${(await alerts())[0].id}`);
  await expect(page.locator('[data-test=step]')).toHaveText([/HIGH.*731/s, /DOWN.*529.*317/s, /UP.*643/s]);

  const analysis = page.getByRole('region', { name: 'Analysis' });
  await test.step('why not, from the alert', async () => {
    await page.getByRole('link', { name: 'Why not…' }).click();
    await expect(analysis.getByRole('status')).toHaveText('Dips matched.');
  });

  await test.step('a filter in SQL selects a key that only falls', async () => {
    const falling = [90, 70, 70].map((price, minute) => ({
      event_type: 'Tick',
      fields: { ts: `2026-03-02T09:0${minute + 4}:00Z`, symbol: 'y', price },
    }));
    await north.send(id, falling);
    await page.getByLabel('Event filter').fill("symbol = 'y'");
    await expect(async () => {
      await page.getByRole('button', { name: 'Analyze' }).click();
      await expect(analysis).toContainText('3 events match', { timeout: 2000 });
    }).toPass();
    await expect(analysis.getByRole('status')).toHaveText('Dips did not match.');
    await expect(page.locator('[data-test=nearest]')).toContainText('70 is equal to 70');
    await expect(page.locator('[data-test=changes]')).toContainText('without price > PREV(price)');
    expect(await page.getByRole('main').innerText()).not.toMatch(/#\d|\bevent \d/);
    await check();
    await picture('why-not-sql');
  });
});
