import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exported } from './download';
import { expect, test } from './fixture';

test('tables export all rows of their filter, or say that they do not', async ({
  page,
  server,
  north,
  signIn,
  check,
  picture,
}) => {
  const main = page.getByRole('main');
  const files = join(server.folder, 'state/tenants', north.id, 'files');
  mkdirSync(files, { recursive: true });
  writeFileSync(join(files, 'in.jsonl'), Array.from({ length: 1100 }, (_, n) => `{broken-${n}\n`).join(''));
  const id = await north.deploy(
    'notes',
    'connector In = file(path: "in.jsonl")\nstream Notes = T.from(In) .emit(note: note, again: -1)',
  );
  await expect.poll(async () => (await north.call('GET', `/api/v1/pipelines/${id}/dlq`)).total).toBe(1100);

  await test.step('more rows than one request returns, from a later page', async () => {
    await signIn(north.key, `/pipelines/${id}/letters?offset=25`);
    const { name, lines } = await exported(main);
    expect([name, lines.length]).toEqual(['dead-letters.csv', 1101]);
    expect(new Set(lines.join().match(/broken-\d+/g)).size).toBe(1100);
  });

  await test.step('a truncated list, with a formula in an event', async () => {
    await north.send(id, Array(10_001).fill({ event_type: 'T', fields: { note: '=1+1' } }));
    await page.goto(`/console/replay?pipeline=${id}`);
    const { name, lines } = await exported(main);
    expect(name).toBe('Notes-partial.csv');
    expect(lines[1]).toMatch(/Z,'=1\+1,-1$/);
    await expect(main.getByText('Partial export: the file contains only 10,000 rows')).toBeVisible();
    await check();
  });

  const expectRow = async (path: string, row: RegExp) => {
    await page.goto(`/console${path}`);
    expect.soft((await exported(main)).lines, path).toContainEqual(expect.stringMatching(row));
  };
  await expectRow('/pipelines', /^notes,\w+,[\d.]*,10001,10001,0,1100,0$/);
  await expectRow('/connectors', /^In,notes,\w+,\d+,0,,source,$/);
  await expectRow(`/pipelines/${id}/versions`, /^1,\d{4}-.*,true$/);
  await expectRow('/usage', /^Pipelines,1,/);
  for (let n = 0; n < 55; n++) await north.newKey('read');
  await expectRow('/keys', /^read,read,valid,\d{4}-/);
  await signIn(server.key);
  await expectRow('/tenants', /^north,active,1,\d+,/);
  await picture('export');

  await test.step('a filter, and an unreachable server', async () => {
    const { action } = (await north.call('GET', '/api/v1/audit?limit=1')).entries[0];
    await page.goto(`/console/audit?action=${action}`);
    expect((await exported(main)).lines).toHaveLength(56);
    await server.stop();
    await main.getByRole('button', { name: 'Export CSV' }).click();
    await expect(main.locator('table + div').getByRole('alert')).toBeVisible();
  });
});
