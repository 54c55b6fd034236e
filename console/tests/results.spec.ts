// Results are tables of formatted values, in the editor and for a running pipeline.
import { exported } from './download';
import { expect, markup, test } from './fixture';
import { column, rowsOf, sortBy, tableOf, trySample } from './results';

const stops = `stream Stops = Reading where celsius > 90 as a -> Reading where celsius <= 90 as b
    .partition_by(machine)
    .within(1h)
    .emit(machine: a.machine, since: a.timestamp + 0s, took: b.timestamp - a.timestamp, third: a.celsius / 3.0, serial: a.serial)
`;
// The serial numbers are equal as floats.
const readings = [
  ['09:00:00', 'press 10', 100, '9007199254740993'],
  ['09:00:10', 'press 9', 95, '9007199254740992'],
  ['09:00:20', markup, 99, '20260302'],
  ['09:01:30', 'press 10', 20, '0'],
  ['09:10:10', 'press 9', 20, '0'],
  ['09:10:40', markup, 20, '0'],
] as const;
const csv = `timestamp,machine,celsius,serial\n${readings
  .map(([time, name, ...rest]) => `2026-03-02T${time}Z,"${name.replaceAll('"', '""')}",${rest.join()}\n`)
  .join('')}`;

test('the editor formats, sorts, charts and exports results', async ({ page, north, signIn, check, picture }) => {
  await signIn(north.key, '/rules/new');
  const results = await trySample(page, stops, csv);
  const table = tableOf(results, 'Stops');
  await expect(results).toContainText('6 events: 3 results, 3 alerts.');
  await expect(rowsOf(tableOf(results, 'Alerts')).first()).toHaveText(/10:01:30 CET\s*medium\s*Stops\s*press 10/);
  await expect(rowsOf(table).first().locator('td')).toHaveText([
    '2026-03-02 10:01:30 CET',
    'press 10',
    '2026-03-02 10:00:00 CET',
    '1 min 30 s',
    '33.3333',
    '9007199254740993',
  ]);
  await expect(column(table, 5).first()).toHaveAttribute('title', String(100 / 3));

  await sortBy(table, 'machine');
  await expect(column(table, 2)).toHaveText([markup, 'press 9', 'press 10']);
  await sortBy(table, 'serial');
  await expect(column(table, 6)).toHaveText(['20260302', '9007199254740992', '9007199254740993']);
  await sortBy(table, 'took');
  await sortBy(table, 'took');
  await expect(table.getByRole('columnheader', { name: 'took' })).toHaveAttribute('aria-sort', 'descending');
  await expect(column(table, 4)).toHaveText(['10 min 20 s', '10 min', '1 min 30 s']);
  const { name, lines } = await exported(table);
  expect([name, lines[0], lines[3]]).toEqual([
    'Stops.csv',
    'Time,machine,since,took,third,serial',
    `2026-03-02T09:01:30Z,press 10,2026-03-02T09:00:00Z,90,${100 / 3},9007199254740993`,
  ]);

  await table.getByRole('button', { name: 'Chart' }).click();
  await expect(table.getByRole('img', { name: 'Chart of third' })).toBeVisible();
  await table.getByLabel('Value').selectOption('took');
  await table.getByLabel('Split by').selectOption('machine');
  await expect(table.locator('[data-test=series]')).toHaveCount(3);
  await expect(table.locator('figcaption')).toContainText(markup);
  await check();
  await picture('results');
  await page.emulateMedia({ colorScheme: 'dark' });
  await check();
  await picture('results-dark');
});

test('the preview counts SQL matches as alerts', async ({ page, north, signIn }) => {
  await signIn(north.key, '/rules/new');
  const source = `SELECT * FROM Reading MATCH_RECOGNIZE (PARTITION BY machine ORDER BY \`timestamp\`
    MEASURES A.celsius AS types, A.\`timestamp\` - B.\`timestamp\` AS gap
    PATTERN (A B) WITHIN INTERVAL '1' HOUR DEFINE A AS celsius > 96)`;
  const results = await trySample(page, source, csv);
  await expect(results).toContainText('6 events: 2 results, 2 alerts.');
  await expect(rowsOf(tableOf(results, 'Query')).first()).toContainText(/100\s*−1\smin 30\ss/);

  const id = await north.deploy('hot-presses', source);
  await north.send(
    id,
    [100, 20].map((celsius, minute) => ({
      event_type: 'Reading',
      timestamp: `2026-03-02T09:0${minute}:00Z`,
      fields: { machine: 'press', celsius },
    })),
  );
  await page.goto('/console/alerts');
  await page.locator('[data-test=alert]').click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('hot-presses');
});

test('a pipeline shows its results, samples and alerts with types', async ({ page, north, signIn, check, picture }) => {
  const id = await north.deploy('stops', stops);
  await signIn(north.key, `/pipelines/${id}?stream=Stops`);
  const sample = page.getByRole('region', { name: 'Sample output of Stops' });
  await expect(sample).toContainText('No rows emitted');
  await north.send(
    id,
    readings.map(([time, machine, celsius]) => ({
      event_type: 'Reading',
      timestamp: `2026-03-02T${time}Z`,
      fields: { machine, celsius, serial: 1 },
    })),
  );
  const newest = /2026-03-02 10:00:20 CET\s*10\smin 20\ss/;
  await expect(rowsOf(sample).first()).toContainText(newest);
  await check();
  await picture('results-sample');
  await page.goto(`/console/?open=${id}`);
  await expect(rowsOf(tableOf(page.locator('[data-test=details]'), 'Stops')).first()).toContainText(newest);
  await check();
  await page.emulateMedia({ colorScheme: 'dark' });
  await picture('results-recent');
});
