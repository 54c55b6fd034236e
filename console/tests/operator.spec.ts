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
  page.getByRole('navigation', { name: 'Parts of the pipeline' }).getByRole('link', { name }).click();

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
    await expect(cause).toContainText('Bring the other side back');
    await expect(row(page, markup)).toContainText('silent');
    await look();
    await picture('pipelines');
    await goTo(page, 'Connectors');
    await expect(row(page, 'Desk')).toContainText('does not answer');
    await expect(row(page, 'Gate')).toContainText('open');
    await look();
    await row(page, 'Desk').getByRole('link', { name: 'heat' }).click();
    await expect(row(page, 'Desk')).toContainText('503');
  });

  await test.step('the graph shows where rows wait, and what flows', async () => {
    await tab(page, 'Flow');
    await expect(page.locator('[data-test=node-Desk]')).toContainText('reads Hot');
    await expect(page.locator('[data-test=node-Desk]')).toContainText('1 row waits');
    await expect(page.locator('[data-test=node-Twice]')).toContainText('keeps 1 row');
    await expect(page.locator('path.held')).toHaveCount(1);
    await button(page, /Look at what leaves Hot/).click();
    await expect(page).toHaveURL(/stream=Hot/);
    const sample = panel(page, 'A sample of what leaves Hot');
    await expect(sample).toContainText('No row has left this stream');
    await north.send(id, [
      reading(++seconds, markup, 97),
      reading(++seconds, 'mill', 20),
      reading(++seconds, 'press', 99),
    ]);
    await expect(sample).toContainText('This is a sample: the last 2 of 2 rows');
    await expect(sample).toContainText(markup);
    // Rates fall to zero once nothing comes, and the chart keeps what there was.
    await expect(page.locator('.legend .events')).toContainText('Events 0/s');
    await expect(page.locator('.plot .events')).toHaveAttribute('d', /[V ]\d{1,2}(\.\d+)?H/);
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
    await button(letter, 'Send again').click();
    await agree(page, 'as it is', 'Send');
    await expect(letter).toContainText('it is still no event');
    await letter.getByLabel('Record').fill(`{"machine": "oven", "celsius": 50, "timestamp": "${at(++seconds)}"}`);
    await look();
    await picture('letters');
    await button(letter, 'Send the mended record').click();
    await agree(page, 'Gives your text to heat', 'Send');
    await expect(row(page, 'oven')).toBeHidden();
    expect((await north.call('GET', `/api/v1/pipelines/${id}/metrics`)).events_processed).toBe(9);

    await button(row(page, 'lathe'), 'Open').click();
    await button(letter, 'Remove').click();
    await agree(page, 'can never be sent again', 'Remove');
    await page.getByLabel('Cause contains').fill('no such cause');
    await page.keyboard.press('Enter');
    await expect(page.getByText('None fits the filter')).toBeVisible();
    await page.getByLabel('Cause contains').fill('404');
    await page.keyboard.press('Enter');
    await expect(page).toHaveURL(/cause=404/);
    await button(page, 'Send all 3 again').click();
    await agree(page, 'the connector that had refused them', 'Send');
    await expect(page.getByText('0 accepted, 3 not')).toBeVisible();
    desk.status = 200;
    await button(page, 'Send all 3 again').click();
    await agree(page, 'the connector that had refused them', 'Send');
    await expect(page.getByText('3 accepted, 0 not')).toBeVisible();
    await expect(page.locator('[data-test=cause-letters]')).toBeHidden();
    desk.status = 404;
    for (const machine of ['crane', 'pump']) await send(machine, 91);
    await button(page, 'Remove all 2').click();
    await agree(page, 'Removes all dead letters of heat', 'Remove');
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
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download the state').click()]);
    await send('kiln', 92);
    await expect.poll(matches).toBe(before + 1);
    await button(page, 'Restore from a file').click();
    const file = page.getByLabel('A state that was downloaded');
    await file.setInputFiles({ name: 'notes.json', mimeType: 'application/json', buffer: Buffer.from('[]') });
    await expect(page.getByText('This file is no state of a pipeline')).toBeVisible();
    await look();
    await file.setInputFiles(await download.path());
    await agree(page, 'What it knows now is lost', 'Restore');
    await expect.poll(matches).toBe(before);
    await tab(page, 'Versions');
    await expect(row(page, 'current')).toBeVisible();
    await expect(page.getByRole('link', { name: /Differences/ })).toHaveAttribute(
      'href',
      `/console/rules/${id}/versions`,
    );
  });

  await test.step('it is paused and resumed, and the audit has all that', async () => {
    await button(page, 'Pause').click();
    await agree(page, 'events that are sent to it are refused', 'Pause');
    await expect(page.locator('[data-test=status]')).toContainText('paused');
    await expect(send('press', 20)).rejects.toThrow('pipeline_paused');
    await button(page, 'Resume').click();
    await agree(page, 'goes on from its state', 'Resume');
    await expect(button(page, 'Pause')).toBeVisible();
    await goTo(page, 'Audit');
    await expect(row(page, 'Mend a dead letter')).toContainText('heat');
    await page.getByLabel('What').selectOption('Pause a pipeline');
    await expect(page.getByRole('row')).toHaveCount(2);
    await look();
    await goTo(page, 'Limits and use');
    await expect(row(page, 'No further one')).toContainText('2 of 1,000');
    await button(page, 'Show as a command').click();
    await expect(page.locator('[data-test=command]')).toContainText('/api/v1/usage');
    await look();
    await goTo(page, 'Cluster');
    await expect(page.getByText('This is a single server')).toBeVisible();
  });

  await test.step('who may only look is offered no change, and nothing of another tenant', async () => {
    await signIn(await north.newKey('read'), `/pipelines/${id}/checkpoints`);
    await expect(button(page, 'Download the state')).toBeVisible();
    await expect(button(page, /^(Pause|Move|Remove|Restore from a file)$/)).toHaveCount(0);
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
      await page.getByLabel('Address of the other server').fill(other.url);
      await page.getByLabel('A key there').fill(other.key);
      await expect(page.getByRole('dialog')).not.toContainText(other.key);
      await agree(page, 'are sent after it', 'Move');
      await expect(panel(page, 'Moves between servers')).toContainText('runs there');
      expect((await other.administrator.call('GET', '/api/v1/pipelines')).pipelines[0].name).toBe(markup);
      await button(page, 'End the forwarding').click();
      await agree(page, 'no longer sent to', 'End the forwarding');
      await expect(panel(page, 'Moves between servers')).toBeHidden();
      await page.getByRole('link', { name: 'heat' }).click();
      await button(page, 'Remove').click();
      await agree(page, 'Ends heat and removes all that it has kept', 'Remove');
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
  await expect(page.getByText('Ready: 2 of 2 machines.')).toBeVisible();
  await expect(row(page, markup)).toContainText('north');
  await check();
  await picture('cluster');
  await button(second, 'Move').click();
  await agree(page, 'with its state while it runs', 'Move');
  await expect(first.getByRole('row')).toHaveCount(3);
  await expect(first).toContainText(/It gets no further pipeline: w\d has as many pipelines as it takes/);
  await expect(second).not.toContainText('no further pipeline');
  await button(first, 'Drain').click();
  await agree(page, 'to other machines while they run', 'Drain');
  await expect(first).toContainText('takes no pipelines');
  await expect(second.getByRole('row')).toHaveCount(3);

  await signIn(north.key, '/cluster');
  await expect(page.getByText('The machines serve all tenants')).toBeVisible();
  await goTo(page, 'Pipelines');
  await expect(row(page, markup)).toContainText(/on w[12]/);
  await expect(page.locator('body')).not.toContainText('kestrel');
});
