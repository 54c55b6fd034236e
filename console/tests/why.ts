// The last steps of the analyst: why there was no alert, and what another rule would have found.
import type { Page } from '@playwright/test';
import { replace } from './editor';
import { expect, markup, test, type Caller, type Event } from './fixture';

interface Setting {
  /** Signed in with the key of `north`. */
  page: Page;
  north: Caller;
  south: Caller;
  check(): Promise<void>;
  picture(name: string): Promise<void>;
}

const leak = `stream Leak = Opened as o
    -> Pressure where machine == o.machine and bar < 2.0 as p
    .within(1m)
    .emit(machine: o.machine, bar: p.bar)
`;

export async function whyNotAndReplay({ page, north, south, check, picture }: Setting): Promise<void> {
  const valves = await north.deploy('valves', leak);
  // After the deployment, so that they are of the time of its first version.
  const begin = Date.now();
  const at = (seconds: number) => new Date(begin + seconds * 1000).toISOString();
  const trial = (seconds: number, machine: string, bar: number): Event[] => [
    { event_type: 'Opened', timestamp: at(seconds), fields: { machine } },
    { event_type: 'Pressure', timestamp: at(seconds + 20), fields: { machine, bar } },
  ];
  await north.send(valves, [...trial(0, 'valve-1', 1.2), ...trial(100, markup, 2.1), ...trial(200, 'valve-3', 5)]);
  const theirs = await south.deploy('southern-valves', leak);
  await south.send(theirs, trial(0, 'southern-valve', 1));
  const answer = page.getByRole('region', { name: 'Analysis' });

  await test.step('why not: what held, what failed, and what would have matched', async () => {
    await page.getByRole('navigation').getByRole('link', { name: 'Why not?' }).click();
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('Why not?');
    await page.getByRole('combobox', { name: 'Pipeline' }).selectOption('valves');
    await expect(page.getByRole('combobox', { name: 'Rule' })).toHaveValue('Leak');
    await page.getByLabel('Event filter').fill(`machine == "${markup}"`);
    await page.getByRole('button', { name: 'Analyze' }).click();
    await expect(answer.getByRole('status')).toHaveText('Leak did not match.');
    await page.reload();
    await expect(page.locator('[data-test=held]')).toHaveText(/Opened as o/);
    await expect(page.locator('[data-test=awaited]')).toHaveText(/Pressure/);
    await expect(page.locator('[data-test=failed]').first()).toHaveText(/bar < 2.*2\.1/);
    await expect(page.locator('[data-test=changes]')).toContainText('bar');
    await expect(page.getByRole('region', { name: /attempt/i })).toContainText(markup);
    await expect(page.locator('body')).not.toContainText('southern');
    await check();
    await picture('why-not');
  });

  await test.step('a wrong condition is told, and a match is no riddle', async () => {
    await page.getByLabel('Event filter').fill('machine ==');
    await page.keyboard.press('Enter');
    await expect(answer.getByRole('alert')).toContainText('invalid condition');
    await expect(page.getByRole('button', { name: 'Retry' })).toBeHidden();
    await page.goto(`/console/why?pipeline=${valves}&rule=Leak&around=${at(20)}&span=1m`);
    await expect(answer.getByRole('status')).toHaveText('Leak matched.');
  });

  await test.step('replay: the program as it was, beside the draft', async () => {
    await north.call('POST', `/api/v1/pipelines/${valves}/reload`, { source: leak.replace('2.0', '1.0') });
    await page.goto(`/console/replay?pipeline=${valves}&version=1`);
    await expect(page.getByRole('region', { name: 'Baseline: Version 1' })).toContainText('6 events: 1 result');
    await expect(page.getByRole('region', { name: 'In the editor: Version 2' })).toContainText('0 results');
    await expect(page.locator('[data-test=lost]')).toContainText('valve-1');
    await page.getByRole('link', { name: 'Editor' }).click();
    await replace(page, 'bar < 1.0', 'bar > 1.5 and bar < 2.5');
    await expect(page.getByText('draft, not deployed')).toBeVisible();
    await page.goBack();
    await expect(page.getByRole('region', { name: 'In the editor: Your draft' })).toContainText('1 result');
    await expect(page.locator('[data-test=gained]')).toContainText(markup);
    await expect(page.getByText('1 gained, 1 lost, 0 changed, 0 unchanged')).toBeVisible();
    await expect(page.getByText('A replay starts with empty state')).toBeVisible();
    await expect(page.locator('[data-test=recording]')).toContainText('all retained events');
    await check();
    await picture('replay');
  });

  await test.step('the recording of another tenant is not there', async () => {
    for (const path of ['why', 'replay']) {
      await page.goto(`/console/${path}?pipeline=${theirs}&rule=Leak`);
      await expect(page.getByRole('alert').first()).toContainText('pipeline not found');
      await expect(page.locator('body')).not.toContainText('southern');
    }
  });
}
