// The operator asks: what is wrong, where, and what do I do?
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expect, markup, Server, test } from './fixture';
import { launchWorkers } from './fixture/cluster';
import { at, hot, reading } from './fixture/plant';
import { reachesReceiver, startReceiver } from './fixture/receiver';
import { agree, button, goTo, panel, row } from './steps';

const heat = (url: string) => `connector Desk = http(url: "${url}")
connector Gate = file(path: "gate.jsonl")

stream Hot = Reading.from(Gate) .where(celsius > 90) .emit(machine: machine, celsius: celsius) .to(Desk)
stream Twice = Hot as a -> Hot as b .partition_by(machine) .within(10m) .emit(machine: machine)
stream Means = Reading .window(1000) .aggregate(mean: avg(celsius)) .emit(mean: mean)`;

const tab = (page: Page, name: string | RegExp) =>
  page.getByRole('navigation', { name: 'Pipeline sections' }).getByRole('link', { name }).click();

test.use({ serverOptions: { words: [...reachesReceiver, '--checkpoint-interval', '1s'] } });

test('operator: from a cause to its remedy', async ({ page, server, north, south, signIn, check, picture }) => {
  const desk = await startReceiver();
  const id = await north.deploy('heat', heat(desk.url));
  await north.deploy(markup, hot);
  const foreign = await south.deploy(
    'kestrel',
    `connector Kestrel = file(path: "k.jsonl")\nstream K = T .emit(v: v) .to(Kestrel)`,
  );
  let seconds = 0;
  const send = (machine: string, celsius: number) => north.send(id, [reading(++seconds, machine, celsius)]);
  const look = async () => {
    await expect(page.locator('body')).not.toContainText(/kestrel/i);
    await check();
  };

  await test.step('the cause comes first, with what to do', async () => {
    desk.status = 503;
    await send('press', 95);
    await signIn(north.key, '/pipelines');
    const cause = page.locator('[data-test=cause-sink]');
    await expect(cause).toContainText('Desk');
    await expect(cause).toContainText('Restore the destination service');
    await expect(row(page, markup)).toContainText('idle');
    await look();
    await picture('pipelines');
    await goTo(page, 'Connectors');
    await expect(row(page, 'Desk')).toContainText('unavailable');
    await expect(row(page, 'Gate')).toContainText('open');
    await look();
    await row(page, 'Desk').getByRole('link', { name: 'heat' }).click();
    await expect(row(page, 'Desk')).toContainText('503');
  });

  await test.step('the graph shows where rows wait, and what flows', async () => {
    await tab(page, 'Flow');
    await expect(page.locator('[data-test=node-Desk]')).toContainText('reads Hot');
    await expect(page.locator('[data-test=node-Desk]')).toContainText('1 row pending');
    await expect(page.locator('[data-test=node-Twice]')).toContainText('state: 1 row');
    await expect(page.locator('path.held')).toHaveCount(1);
    await button(page, /Preview output of Hot/).click();
    await expect(page).toHaveURL(/stream=Hot/);
    const sample = panel(page, 'Sample output of Hot');
    await expect(sample).toContainText('No rows emitted');
    await north.send(id, [
      reading(++seconds, markup, 97),
      reading(++seconds, 'mill', 20),
      reading(++seconds, 'press', 99),
    ]);
    await expect(sample).toContainText('Showing the latest 2 of 2 rows');
    await expect(sample).toContainText(markup);
    // The rows that wait for the sink are a lag, so its line leaves the axis.
    const lag = page.locator('[data-test=lag] [data-test=series]').last();
    await expect.poll(async () => (await lag.boundingBox())?.height).toBeGreaterThan(20);
    await look();
    await picture('pipeline');
    desk.status = 200;
    // The sink tries again after 30 seconds at most.
    await expect(page.locator('[data-test=node-Desk]')).toContainText('3 sent', { timeout: 60_000 });
    await expect(page.locator('[data-test=cause-sink]')).toBeHidden();
  });

  await test.step('dead letters are mended, sent again and removed', async () => {
    desk.status = 404;
    for (const machine of ['lathe', 'saw', 'drill', markup]) await send(machine, 91);
    writeFileSync(
      join(server.folder, 'state/tenants', north.id, 'files/gate.jsonl'),
      '{"machine": "oven", "celsius": 5O}\n',
    );
    await tab(page, 'Dead letters (5)');
    await expect(page.getByRole('row')).toHaveCount(6);
    await button(row(page, 'oven'), 'Open').click();
    const letter = panel(page, /^Dead letter \w+$/);
    await button(letter, 'Resubmit').click();
    await agree(page, 'unchanged', 'Resubmit');
    await expect(letter).toContainText('record is still not a valid event');
    await letter.getByLabel('Record').fill(`{"machine": "oven", "celsius": 50, "timestamp": "${at(++seconds)}"}`);
    await look();
    await picture('letters');
    await button(letter, 'Resubmit with changes').click();
    await agree(page, 'Sends the edited record to heat', 'Resubmit');
    await expect(row(page, 'oven')).toBeHidden();
    expect((await north.call('GET', `/api/v1/pipelines/${id}/metrics`)).events_processed).toBe(9);

    await button(row(page, 'lathe'), 'Open').click();
    await button(letter, 'Delete').click();
    await agree(page, 'cannot be resubmitted', 'Delete');
    await page.getByLabel('Cause contains').fill('no such cause');
    await page.keyboard.press('Enter');
    await expect(page.getByText('No dead letters match')).toBeVisible();
    await page.getByLabel('Cause contains').fill('404');
    await page.keyboard.press('Enter');
    await expect(page).toHaveURL(/cause=404/);
    await button(page, 'Resubmit all 3').click();
    await agree(page, 'the connector that rejected them', 'Resubmit');
    await expect(page.getByText('0 accepted, 3 failed')).toBeVisible();
    desk.status = 200;
    await button(page, 'Resubmit all 3').click();
    await agree(page, 'the connector that rejected them', 'Resubmit');
    await expect(page.getByText('3 accepted, 0 failed')).toBeVisible();
    await expect(page.locator('[data-test=cause-letters]')).toBeHidden();
    desk.status = 404;
    for (const machine of ['crane', 'pump']) await send(machine, 91);
    await button(page, 'Delete all 2').click();
    await agree(page, 'Deletes all dead letters of heat', 'Delete');
    expect((await north.call('GET', `/api/v1/pipelines/${id}/dlq`)).total).toBe(0);
    desk.status = 200;
  });

  await test.step('the state goes to a file, and comes back', async () => {
    const matches = async () => (await north.call('GET', `/api/v1/overview/${id}`)).program.sums.open_matches;
    await expect
      .poll(async () => (await north.call('GET', `/api/v1/pipelines/${id}/checkpoints`)).checkpoints)
      .not.toEqual([]);
    await tab(page, 'Checkpoints');
    await expect(row(page, /\d\sK?B/).first()).toBeVisible();
    const before = 7; // one for each machine that was hot
    await expect.poll(matches).toBe(before);
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download state').click()]);
    await send('kiln', 92);
    await expect.poll(matches).toBe(before + 1);
    await button(page, 'Restore from file').click();
    const file = page.getByLabel('Snapshot file');
    await file.setInputFiles({ name: 'notes.json', mimeType: 'application/json', buffer: Buffer.from('[]') });
    await expect(page.getByText('This file is not a valid state snapshot')).toBeVisible();
    await look();
    await file.setInputFiles(await download.path());
    await agree(page, 'The current state is lost', 'Restore');
    await expect.poll(matches).toBe(before);
    await tab(page, 'Versions');
    await expect(row(page, 'current')).toBeVisible();
    await expect(page.getByRole('link', { name: /Compare and roll back/ })).toHaveAttribute(
      'href',
      `/console/rules/${id}/versions`,
    );
  });

  await test.step('it is paused and resumed, and the audit has all that', async () => {
    await button(page, 'Pause').click();
    await agree(page, 'rejects incoming events', 'Pause');
    await expect(page.locator('[data-test=status]')).toContainText('paused');
    await expect(send('press', 20)).rejects.toThrow('pipeline_paused');
    await button(page, 'Resume').click();
    await agree(page, 'resumes processing from its saved state', 'Resume');
    await expect(button(page, 'Pause')).toBeVisible();
    await goTo(page, 'Audit log');
    await expect(row(page, 'Edit and resubmit dead letter')).toContainText('heat');
    await page.getByLabel('Action').selectOption('Pause pipeline');
    await expect(page.getByRole('row')).toHaveCount(2);
    await look();
    await goTo(page, 'Usage and quotas');
    await expect(row(page, 'New pipelines are rejected')).toContainText('2 of 1,000');
    await button(page, 'Show as command').click();
    await expect(page.locator('[data-test=command]')).toContainText('/api/v1/usage');
    await look();
    await goTo(page, 'Cluster');
    await expect(page.getByText('Standalone server')).toBeVisible();
  });

  await test.step('who may only look is offered no change, and nothing of another tenant', async () => {
    await signIn(await north.newKey('read'), `/pipelines/${id}/checkpoints`);
    await expect(button(page, 'Download state')).toBeVisible();
    await expect(button(page, /^(Pause|Move|Delete|Restore from file)$/)).toHaveCount(0);
    await page.goto(`/console/pipelines/${foreign}`);
    await expect(page.getByRole('alert').filter({ hasText: 'not found' })).toBeVisible();
    await look();
  });

  await test.step('one pipeline moves to another server, and one is removed', async () => {
    const other = new Server(reachesReceiver);
    try {
      await other.start();
      await signIn(north.key, `/pipelines/${encodeURIComponent(markup)}`);
      await button(page, 'Move').click();
      await page.getByLabel('Target server URL').fill(other.url);
      await page.getByLabel('Target API key').fill(other.key);
      await expect(page.getByRole('dialog')).not.toContainText(other.key);
      await agree(page, 'events sent here are forwarded', 'Move');
      await expect(panel(page, 'Moves between servers')).toContainText('running on target');
      expect((await other.administrator.call('GET', '/api/v1/pipelines')).pipelines[0].name).toBe(markup);
      await button(page, 'Stop forwarding').click();
      await agree(page, 'instead of forwarding them to', 'Stop forwarding');
      await expect(panel(page, 'Moves between servers')).toBeHidden();
      await page.getByRole('link', { name: 'heat' }).click();
      await button(page, 'Delete').click();
      await agree(page, 'Stops heat and deletes its state, versions, stored alerts', 'Delete');
      await expect(panel(page, 'All pipelines')).toContainText('No pipeline is deployed yet');
      await look();
    } finally {
      await other.remove();
    }
  });
  desk.close();
});

const inCluster = test.extend({
  server: async ({}, use) => {
    const coordinator = new Server([], true, 'coordinator');
    const ends = [];
    try {
      await coordinator.start();
      ends.push(...launchWorkers(coordinator, '--max-pipelines', '2'));
      await use(coordinator);
    } finally {
      await Promise.all(ends.map((end) => end()));
      await coordinator.remove();
    }
  },
});

inCluster('operator: the machines of a cluster', async ({ page, server, north, signIn, check, picture }) => {
  const status = () => server.administrator.call('GET', '/api/v1/cluster/status');
  await expect
    .poll(async () => (await status()).workers.map((worker: any) => worker.takes_no_pipelines))
    .toEqual(['', '']);
  await server.administrator.deploy('kestrel', hot);
  await north.deploy(markup, hot);
  const [first, second] = (await status()).pipelines.map((pipeline: any) => panel(page, pipeline.worker_id));

  await signIn(server.key, '/cluster');
  await expect(page.getByText('Ready: 2 of 2 workers.')).toBeVisible();
  await expect(row(page, markup)).toContainText('north');
  await check();
  await picture('cluster');
  await button(second, 'Move').click();
  await agree(page, /Live-migrates .* and its state/, 'Move');
  await expect(first.getByRole('row')).toHaveCount(3);
  await expect(first).toContainText(/Not accepting new pipelines: w\d has reached its pipeline limit/);
  await expect(second).not.toContainText('Not accepting new pipelines');
  await button(first, 'Drain').click();
  await agree(page, /Live-migrates .* to other workers/, 'Drain');
  await expect(first).toContainText('unschedulable');
  await expect(second.getByRole('row')).toHaveCount(3);

  await signIn(north.key, '/cluster');
  await expect(page.getByText('Nodes are shared by all tenants')).toBeVisible();
  await goTo(page, 'Pipelines');
  await expect(row(page, markup)).toContainText(/on w[12]/);
  await expect(page.locator('body')).not.toContainText('kestrel');
});

test('operator: scales a pipeline and finds its hot key', async ({ page, north, signIn, check, picture }) => {
  const id = await north.deploy(
    'pairs',
    'stream Pairs = Reading .partition_by(machine) .window(2) .aggregate(n: count()) .emit(n: n)',
  );
  await signIn(north.key, `/pipelines/${id}/partitions`);
  await expect(panel(page, 'Partitions')).toContainText('not partitioned');
  await button(page, 'Scale').click();
  await page.getByLabel('Number of partitions').fill('3');
  await page.getByRole('dialog').getByRole('button', { name: 'Scale' }).click();
  await expect(panel(page, 'Partitions')).toContainText('to 3 tasks');
  await north.send(
    id,
    Array.from({ length: 200 }, (_, second) => reading(second, 'press', 20)),
  );
  await expect(row(page, 'press')).toContainText('100%');
  await check();
  await picture('operator-partitions');
});

inCluster('operator: scales independent tasks by workers', async ({ page, server, signIn, check }) => {
  const patient = expect.configure({ timeout: 60_000 });
  const status = () => server.administrator.call('GET', '/api/v1/cluster/status');
  await patient
    .poll(async () => (await status()).workers.map((worker: any) => worker.takes_no_pipelines))
    .toEqual(['', '']);
  const { id } = await server.administrator.call('POST', '/api/v1/pipelines', {
    name: 'pairs',
    source: 'stream Pairs = Reading .partition_by(machine) .window(2) .aggregate(n: count()) .emit(n: n)',
    partition_mode: 'independent',
    partitions: 2,
    workers: 2,
  });
  await signIn(server.key, `/pipelines/${id}/partitions`);
  await patient(panel(page, 'Partitions')).toContainText('Workers in use: 2 (requested: 2).');
  await button(page, 'Scale').click();
  await page.getByLabel('Number of workers').fill('1');
  await page.getByRole('dialog').getByRole('button', { name: 'Scale' }).click();
  await patient(panel(page, 'Partitions')).toContainText('Workers in use: 1 (requested: 1).');
  await check();
});
