// The guided start: from an empty server to the first alert, without typing VPL.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import { expect, markup, test } from './fixture';
import { reachesReceiver, startReceiver } from './fixture/receiver';
import { binary } from './fixture/server';
import { chooseLimits, chooseReadings, freezersCsv, hostileStore, limitsCsv } from './freezers';
import { agree, button, panel, row } from './steps';

const results = (page: Page) => panel(page, 'Results for your file');

async function choose(page: Page, name: string, content: string | Buffer): Promise<void> {
  await page
    .locator('input[type=file]')
    .first()
    .setInputFiles({ name, mimeType: '', buffer: Buffer.from(content) });
  await expect(page.getByText(name, { exact: true })).toBeVisible();
}

async function expectAlert(page: Page, text: string): Promise<void> {
  await button(page, 'Choose a question').click();
  await expect(results(page)).toContainText(text);
}

async function deploy(page: Page): Promise<void> {
  await button(page, 'Connect a source').click();
  await button(page, 'Deploy').click();
  await agree(page, 'rows of the file', 'Deploy');
}

test('a file dropped on the first page leads to a stored alert and a live one', async ({
  page,
  north,
  signIn,
  check,
  picture,
}) => {
  await signIn(north.key);
  await expect(page.getByText('Drop a file')).toBeVisible();
  await check();
  await picture('start-first');
  const csv = readFileSync(new URL('../../examples/machine_temperature/readings.csv', import.meta.url), 'utf8');
  const dataTransfer = await page.evaluateHandle((text) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([text], 'readings.csv'));
    return transfer;
  }, csv);
  await page.getByRole('heading', { level: 1 }).dispatchEvent('drop', { dataTransfer });
  await expect(row(page, 'timestamp')).toContainText('Event time');
  await page.getByRole('textbox', { name: 'Event type' }).fill('Oven reading');
  await page.keyboard.press('Enter');
  await expectAlert(page, '1 alert in 10 rows');
  await deploy(page);
  await expect(page.getByText('Imported 10 of 10 rows.')).toBeVisible();
  const stored = panel(page, 'Latest alerts').getByRole('listitem');
  await expect(stored).toHaveText([/\[backfill\] value is 112.75/]);

  const [, path, body] = /(\/api\S+)'.*-d '(.*)'/s.exec(await page.locator('[data-test=command]').innerText())!;
  await north.call('POST', path, JSON.parse(body));
  await north.call('POST', path, { event_type: 'Oven reading', fields: { value: 500 } });
  await expect(stored).toHaveText([/value is 500/, /112.75/]);
  await check();
  await picture('start-deployed');
  await button(page, 'Ask another question').click();
  await expect(results(page)).toContainText('1 alert in 10 rows');
});

test('results are charted, and an empty result is explained here and in the editor', async ({
  page,
  north,
  signIn,
  check,
  picture,
}) => {
  await signIn(await north.newKey('read'), '/start');
  await button(page, 'Use example data').click();
  await expect(row(page, 'machine')).toContainText('press');
  await check();
  await picture('start-data');
  await expectAlert(page, '2 alerts in 847 rows');
  await expect(page.locator('[data-test=mark]')).toHaveCount(2);
  await check();
  await picture('start-question');
  await button(page, /press: celsius/)
    .first()
    .click();
  await expect(page.locator('[data-test=mark]')).toHaveCount(1);
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Export CSV').click()]);
  expect(readFileSync(await download.path(), 'utf8').match(/press: celsius/g)).toHaveLength(2);

  const stopped = panel(page, 'Where the rows stopped');
  await page.getByLabel('Threshold', { exact: true }).fill('120,5');
  await expect(stopped).toContainText(
    /highest value is 99.2.*847 rows reached.*celsius > .*0 of 847.*Nearest miss.*120.5/s,
  );
  await check();
  await picture('start-nothing');
  await page.getByText('Show the program').click();
  await button(page, 'Open in the editor').click();
  await expect(panel(page, 'Sample results')).toContainText(/847 rows reached.*Nearest miss/s);
  await check();
  await picture('start-editor');
  await page.goBack();
  await button(page, 'Use suggested settings').click();
  await expect(results(page)).toContainText('2 alerts in 847 rows');
  await button(page, 'Connect a source').click();
  await expect(page.getByText('Your role cannot deploy')).toBeVisible();
  await expect(button(page, 'Deploy')).toHaveCount(0);
});

function workbook(rows: (string | number)[][]): Buffer {
  const cell = (value: string | number) =>
    typeof value === 'number' ? `<c><v>${value}</v></c>` : `<c t="inlineStr"><is><t>${value}</t></is></c>`;
  const relations = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
  const link = (type: string, to: string) =>
    `<Relationships><Relationship Id="r1" Type="${relations}/${type}" Target="${to}"/></Relationships>`;
  const parts = {
    '[Content_Types].xml': '<Types/>',
    '_rels/.rels': link('officeDocument', 'xl/workbook.xml'),
    'xl/workbook.xml': `<workbook xmlns:r="${relations}"><sheets><sheet name="Hall" r:id="r1"/></sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': link('worksheet', 'sheet.xml'),
    'xl/sheet.xml': `<worksheet><sheetData>${rows.map((cells) => `<row>${cells.map(cell).join('')}</row>`).join('')}</sheetData></worksheet>`,
  };
  const zip = `import json, sys, zipfile
with zipfile.ZipFile(sys.stdout.buffer, "w", zipfile.ZIP_DEFLATED) as file:
    for part in json.load(sys.stdin.buffer).items(): file.writestr(*part)`;
  return execFileSync('python3', ['-c', zip], { input: JSON.stringify(parts) });
}

test('files work as people save them', async ({ page, server, north, signIn }) => {
  const rows = [
    ['Datum', 'Uhrzeit', 'Öl Temp (°C)'],
    ...[71.5, 72.5, 118.5, 70.5].map((celsius, index) => ['02.03.2025', `09:0${index}`, celsius]),
  ];
  const german = `${rows.map((cells) => cells.join(';').replace(/\.5$/, ',5')).join('\r\n')}\r\n`;
  const parquet = join(server.folder, 'hall.parquet');
  execFileSync(binary, ['run', '--format', 'csv', '--event-type', 'T', '-e', 'stream S = T .emit()', '-o', parquet], {
    input: german,
    stdio: 'pipe',
  });
  const files = {
    'Halle 2 (März).csv': `\ufeff${german}`,
    'windows.csv': Buffer.from(`Bericht;;\r\n${german}`, 'latin1'),
    'unicode.txt': Buffer.from(`\ufeff${german.replaceAll(';', '\t')}`, 'utf16le'),
    '2025.csv.gz': gzipSync(german),
    'hall.xlsx': workbook(rows),
    'hall.parquet': readFileSync(parquet),
  };
  await signIn(north.key, '/start');
  for (const [name, content] of Object.entries(files)) {
    await test.step(name, async () => {
      await choose(page, name, content);
      await expectAlert(page, 'Öl Temp (°C) is 118.5, above 100');
      await expect(results(page)).toContainText('2025-03-02 10:02:00');
    });
  }

  await test.step('the time column, its zone and a type can be corrected', async () => {
    const lines = ['71', 'offline', '118', '72'].map(
      (value, day) => `2025-01-0${day + 1},2025-02-0${day + 1} 08:00,${value}`,
    );
    await choose(page, 'mixed.csv', [`date,measured,${markup}`, ...lines].join('\n'));
    await expect(row(page, markup)).toContainText('mostly numbers');
    await page.getByLabel(`Type of ${markup}`).selectOption('Number');
    await page.getByLabel('Time column').selectOption('measured');
    await page.getByLabel('Zone of times').selectOption('Europe/Berlin');
    await expectAlert(page, `${markup} is 118`);
    await expect(results(page)).toContainText('2025-02-03 08:00:00');
  });

  await test.step('empty, damaged and large files are reported', async () => {
    await choose(page, 'empty.csv', '');
    await expect(page.getByText('No rows with values')).toBeVisible();
    await choose(page, 'damaged.parquet', files['hall.parquet'].subarray(0, 100));
    await expect(page.getByRole('alert').filter({ hasText: /Parquet/i })).toBeVisible();
    await expect(button(page, 'Choose a question')).toBeDisabled();
    await choose(page, 'large.parquet', Buffer.concat([files['hall.parquet']], 12 * 2 ** 20));
    await expect(page.getByText('at most 11 MB')).toBeVisible();
    // Lines of 2,048 bytes: 5,631 of them fit into 11 MB with the header.
    await choose(page, 'large.csv', Buffer.from(`\ufeffn,note\n${`1,${'x'.repeat(1021)}\n`.repeat(6000)}`, 'utf16le'));
    await expect(page.getByText('only 5,631 of its rows')).toBeVisible();
  });

  await test.step('rows from the future are not imported unasked', async () => {
    await choose(page, 'plan.csv', 'timestamp,kg\n2199-01-01,1\n2199-01-02,2\n');
    await button(page, 'Go live').click();
    await expect(page.getByText('The last row is in the future')).toBeVisible();
    await expect(page.getByLabel('Import 2 rows')).not.toBeChecked();
  });

  await test.step('a file without times is used in row order, and a failed import resumes', async () => {
    await choose(page, 'weights.csv', 'kg\n71\n72\n118\n70\n');
    await expect(page.getByText('No times were found')).toBeVisible();
    await expectAlert(page, 'Row 3');
    await expect(page.getByRole('radio', { name: /Goes silent.*Needs a time/ })).toBeDisabled();
    await page.route(/complete=true/, (route) => route.abort(), { times: 1 });
    await deploy(page);
    await panel(page, 'weights-above is deployed').getByRole('alert').getByRole('button').click();
    await expect(page.getByText('Imported 4 of 4 rows.')).toBeVisible();
    await expect(panel(page, 'Latest alerts').getByRole('listitem')).toHaveText([/^(?!1970).*kg is 118/]);
  });
});

test('a key that mixes two freezers is reported and corrected', async ({ page, north, signIn, check, picture }) => {
  const warning = page.locator('[data-test=repeats]');
  await signIn(north.key, '/start');
  await chooseReadings(page, freezersCsv(Date.UTC(2026, 0, 5, 8)));
  await expectAlert(page, '1 alert in 960 rows');
  await page.getByLabel('Key column 2').selectOption('None');
  // Both freezers of a store report in each of 250 minutes, except during the outage of 40.
  await expect(warning).toContainText(`in 460 rows. For example, ${hostileStore} has 2 rows at 2026-01-05 09:00:00`);
  await expect(results(page)).toContainText('25 alerts');
  await check();
  await picture('start-repeats');
  await page.getByRole('radio', { name: /^Goes silent/ }).check();
  await expect(results(page)).toContainText('0 alerts');
  await button(warning, 'Use this key').click();
  await expect(button(results(page), /no Freezers event/)).toHaveText([/South \/ 1/]);
  await expect(warning).toHaveCount(0);

  await test.step('a pattern reports matches, not the sum of its inputs', async () => {
    await page.getByRole('radio', { name: /^Stays high/ }).check();
    await page.getByLabel('Unit').selectOption('days');
    const stopped = panel(page, 'Where the rows stopped');
    await expect(stopped).toContainText(/StaysHigh received rows, but found no match.*0 matches/s);
    await expect(stopped).not.toContainText(/96[1-9]|9[7-9]\d/);
  });

  await test.step('an unusable table is refused with its fault', async () => {
    const refused = [
      ['limits.xlsx', limitsCsv, 'is not a CSV file'],
      ['limits.csv', '', 'has no column of numbers'],
      ['limits.csv', 'Store,Freezer\nSouth,1\n', 'has no column of numbers'],
      ['limits.csv', `Store,Freezer,Limit\nSouth,1,-15\nSouth,2,${markup}\n`, `contains ${markup}, which is not`],
    ];
    for (const [name, content, fault] of refused) {
      await chooseLimits(page, content, name);
      await expect(page.getByRole('alert').filter({ hasText: fault })).toBeVisible();
      await expect(page.getByLabel('Threshold', { exact: true })).toBeVisible();
    }
    await check();
  });

  await test.step('a duplicate key is reported, and the editor gets the table', async () => {
    await page.getByRole('radio', { name: /^Too high/ }).check();
    await chooseLimits(page, `${limitsCsv}1;South;-30\r\n`, 'Grenzen (März).csv');
    await expect(
      results(page)
        .getByRole('alert')
        .filter({ hasText: /Grenzen-März.csv.*key/ }),
    ).toBeVisible();
    await page.getByText('Show the program').click();
    await button(page, 'Open in the editor').click();
    await expect(panel(page, 'Table files')).toContainText('Grenzen-März.csv');
    await expect(panel(page, 'Sample results')).toContainText('is -9.5, above -12.5');
  });
});

test.describe('with a receiver', () => {
  test.use({ serverOptions: { words: reachesReceiver }, colorScheme: 'dark' });

  test('a failed test is shown, and an old file sends no notifications', async ({
    page,
    north,
    signIn,
    check,
    picture,
  }) => {
    const receiver = await startReceiver();
    const outcome = page.locator('[data-test=test-outcome]');
    await signIn(north.key, '/start');
    await chooseReadings(page, freezersCsv(Date.UTC(2026, 0, 5, 8)));
    await button(page, 'Choose a question').click();
    await chooseLimits(page, limitsCsv);
    await expect(page.locator('[data-test=missing-limits]')).toBeVisible();
    await check();
    await picture('start-limits-dark');
    await page.getByRole('radio', { name: /^Goes silent/ }).check();
    await button(page, 'Connect a source').click();
    await page.getByRole('radio', { name: /^Email/ }).check();
    await button(page, 'Send a test notification').click();
    await expect(page.getByLabel('Server', { exact: true })).toBeFocused();
    await check();
    await picture('start-email-dark');

    await page.getByRole('radio', { name: /^Slack/ }).check();
    await page.getByLabel('URL', { exact: true }).fill(`${receiver.url}hush`);
    receiver.status = 404;
    await button(page, 'Send a test notification').click();
    await expect(outcome).toContainText(/The delivery failed.*returned 404/s);
    await page.getByText('Show the program').click();
    await expect(page.getByText('connector Notify')).not.toContainText('hush');
    await check();
    await picture('start-failed-dark');
    await page.getByLabel('URL', { exact: true }).fill(receiver.url);
    await expect(outcome).toHaveCount(0);

    receiver.status = 200;
    await button(page, 'Deploy').click();
    await agree(page, 'rows of the file', 'Deploy');
    await expect(page.getByText('Imported 960 of 960 rows.')).toBeVisible();
    const [{ id }] = (await north.call('GET', '/api/v1/pipelines')).pipelines;
    // The first event passes the deadlines of all four freezers in the file, and the second passes that of the first.
    const reading = (Freezer: number, minutes: number) => ({
      event_type: 'Freezers',
      timestamp: new Date(Date.now() + minutes * 60_000).toISOString(),
      fields: { Store: 'East', Freezer },
    });
    await north.send(id, [reading(1, 0), reading(2, 30)]);
    await expect.poll(() => receiver.bodies.slice(1)).toEqual([expect.stringContaining('East / 1: no Freezers event')]);
    receiver.close();
  });
});

test.describe('with a broker', () => {
  test.use({ serverOptions: { words: reachesReceiver } });

  test('an MQTT message raises an alert at the time in its time column', async ({ page, server, north, signIn }) => {
    const probe = createServer().listen(0, '127.0.0.1');
    await once(probe, 'listening');
    const port = String((probe.address() as AddressInfo).port);
    await once(probe.close(), 'close');
    const config = join(server.folder, 'mosquitto.conf');
    writeFileSync(config, `listener ${port} 127.0.0.1\nallow_anonymous true\n`);
    const broker = spawn('mosquitto', ['-c', config], {
      stdio: 'ignore',
      env: { PATH: `${process.env.PATH}:/usr/sbin` },
    });
    try {
      await signIn(north.key, '/start');
      await button(page, 'Use example data').click();
      await button(page, 'Go live').click();
      await page.getByRole('radio', { name: /^MQTT/ }).check();
      await page.getByLabel('Broker address').fill(`127.0.0.1:${port}`);
      await page.getByLabel('Topic', { exact: true }).fill('hall/#');
      await button(page, 'Deploy').click();
      await agree(page, 'rows of the file', 'Deploy');
      const message = JSON.stringify({ time: '2025-04-01 10:00', machine: 'pump', celsius: '140.5' });
      await expect(async () => {
        execFileSync('mosquitto_pub', ['-h', '127.0.0.1', '-p', port, '-t', 'hall/2', '-m', message]);
        await expect(panel(page, 'Latest alerts')).toContainText(/2025-04-01 12:00:00 \S+\s*pump: celsius is 140.5/, {
          timeout: 2000,
        });
      }).toPass({ timeout: 60_000 });
    } finally {
      broker.kill();
    }
  });
});

test.describe('in German and the dark theme', () => {
  test.use({ locale: 'de-DE', colorScheme: 'dark' });

  test('the keyboard alone leads to the first alert', async ({ page, north, signIn, check, picture }) => {
    const press = async (target: ReturnType<typeof button>, ...keys: string[]) => {
      await expect(target).toBeEnabled();
      for (let tabs = 0; tabs < 60 && !(await target.evaluate((each) => each.matches(':focus'))); tabs++)
        await page.keyboard.press('Tab');
      await expect(target).toBeFocused();
      for (const key of keys) await page.keyboard.press(key);
    };
    await signIn(north.key);
    await press(button(page, 'Beispieldaten verwenden'), 'Enter');
    await press(button(page, 'Frage auswählen'), 'Enter');
    await press(page.getByRole('radio', { name: /^Zu hoch/ }), ...Array(4).fill('ArrowRight'));
    await expect(page.getByText('1 Alarm in 847 Zeilen')).toBeVisible();
    await check();
    await picture('start-german');
    await press(button(page, 'Quelle verbinden'), 'Enter');
    await press(page.getByRole('radio', { name: /^HTTP/ }), 'ArrowRight');
    await press(button(page, 'Bereitstellen'), 'Enter');
    await expect(page.getByLabel('Adresse des Brokers')).toBeFocused();
    await check();
    await picture('start-source');
    await page.keyboard.press('Shift+Tab');
    await page.keyboard.press('ArrowLeft');
    await press(button(page, 'Bereitstellen'), 'Enter');
    await press(button(page.getByRole('dialog'), 'Bereitstellen'), 'Enter');
    await expect(panel(page, 'Neueste Alarme').getByRole('listitem')).toHaveText([/lathe: seit 30m kein Ereignis/]);
    expect((await north.call('GET', '/api/v1/alerts')).alerts[0].key).toBe('lathe');
  });
});
