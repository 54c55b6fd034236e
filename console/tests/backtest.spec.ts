import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { exported } from './download';
import { expect, test } from './fixture';

const example = (name: string) => fileURLToPath(new URL(`../../examples/overheating/${name}`, import.meta.url));

test('a reader runs the backtest of the manual on files', async ({ page, north, signIn, check, picture }) => {
  await north.deploy('overheating', readFileSync(example('hot.vpl'), 'utf8'));
  await signIn(await north.newKey('read'), '/backtest');
  await expect(page.getByRole('button', { name: 'Run backtest' })).toBeDisabled();
  await page.locator('input[type=file]').first().setInputFiles(example('readings.csv'));
  await page.getByRole('textbox', { name: /type/i }).fill('Reading');
  await page.locator('input[type=file]').last().setInputFiles(example('incidents.csv'));
  await expect(page.getByRole('button', { name: 'Run backtest' })).toBeEnabled();
  const [limit, scores] = [page.getByRole('textbox', { name: 'limit' }), page.getByRole('region', { name: 'Scores' })];
  await limit.fill('warm');
  await page.keyboard.press('Enter');
  await expect(scores.getByRole('alert')).toContainText('warm');

  await limit.fill('80..105:5');
  await page.keyboard.press('Tab');
  await page.keyboard.type('1m,5m,10m\n');
  await expect(scores.getByRole('status')).toHaveText(/limit = 80, hold = 10m scores better.*F1 100% versus 47.6%/);
  await expect(scores).not.toContainText('The input has changed');
  await check();
  await picture('backtest');
  const { lines } = await exported(scores);
  expect([lines.length, lines[2]]).toEqual([2 + 6 * 3, '1,80,10m,1,6,1,1,1,600']);

  await limit.fill('90');
  await expect(scores).toContainText('The input has changed');
  await page.reload();
  await expect(limit).toHaveValue('80..105:5');
});

test.describe('in German', () => {
  test.use({ locale: 'de-DE', colorScheme: 'dark' });

  test('the nearest miss and a backtest use the recording after a restart', async ({
    page,
    server,
    north,
    signIn,
    check,
    picture,
  }) => {
    const id = await north.deploy('hot', 'let limit = 100\nstream Hot = T .where(v > limit) .emit(v: v)');
    const at = (hour: number) => `2026-03-02T0${hour}:00:00Z`;
    await north.send(
      id,
      [80, 95, 10, 10, 97, 80].map((v, hour) => ({ event_type: 'T', timestamp: at(hour), fields: { v } })),
    );
    await server.stop();
    await server.start();
    await signIn(north.key, `/why?pipeline=${id}&rule=Hot`);
    await expect(page.locator('[data-test=nearest]')).toHaveText(/Knappster Fehlschlag.*97 is 3 below 100/);
    await check();
    await picture('nearest-miss-de');

    await page.getByRole('navigation').getByRole('link', { name: 'Backtest' }).press('Enter');
    await page
      .getByRole('textbox', { name: 'Vorfälle als CSV' })
      .fill(`start,end\n${at(1)},${at(2)}\n${at(3)},${at(4)}`);
    await page.getByRole('textbox', { name: 'limit' }).fill('70,90');
    await page.getByRole('button', { name: 'Backtest starten' }).click();
    const scores = page.getByRole('region', { name: 'Bewertung' });
    await expect(scores.getByRole('status')).toContainText('limit = 90 ist auf den Testdaten besser');
    await check();
    await picture('backtest-de');
    expect((await exported(scores)).lines[0]).toContain('Präzision');
  });
});
