// The author of rules: does my rule do what I mean?
import { execFileSync } from 'node:child_process';
import { programText, replace, select } from './editor';
import { expect, markup, test } from './fixture';
import { binary } from './fixture/server';

const readings = [
  { machine: 'press', celsius: 95 },
  { machine: 'pump', celsius: 85 },
  { machine: markup, celsius: 99 },
];
const counts = 'stream Counts = Reading\n    .window(10)\n    .aggregate(n: count())\n    .emit(n: n)\n';

test('the author: from a first rule to the way back', async ({ page, north, south, signIn, check, picture }) => {
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const results = page.getByRole('region', { name: 'Sample results' });
  const findings = page.locator('[data-test=finding]');
  const fates = page.locator('[data-test=fate]');
  const notice = page.locator('[data-test=notice]');
  const dialog = page.getByRole('dialog');
  const theirs = await south.deploy('southern-secret', counts);
  let id = '';
  const deployed = async () => (await north.call('GET', `/api/v1/pipelines/${id}`)).source;

  await test.step('a file that is dropped on the page runs through the rule while it is typed', async () => {
    await signIn(north.key, '/rules');
    await expect(page.getByText('No pipelines yet')).toBeVisible();
    expect(await page.evaluate(() => 'monaco' in window)).toBe(false);
    await check();
    await page.getByRole('link', { name: 'New pipeline' }).click();
    await expect(page.getByText('No problems found.')).toBeVisible();
    const lines = [...readings.map((fields) => JSON.stringify({ event_type: 'Reading', ...fields })), '{broken'];
    const dataTransfer = await page.evaluateHandle((text) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([text], 'day.jsonl'));
      return transfer;
    }, lines.join('\n'));
    await page.locator('.monaco-editor .view-lines').dispatchEvent('drop', { dataTransfer });
    await expect(results).toContainText('3 events: 2 results, 2 alerts.');
    await expect(results).toContainText(`${markup} has 99 degrees`);
    await expect(results).toContainText(/Skipped 1 malformed record.*Line 4/s);
    await select(page, '90');
    await page.keyboard.type('80');
    await expect(results).toContainText('3 events: 3 results, 3 alerts.');
    await check();
  });

  await test.step('a file is chosen by keyboard', async () => {
    await select(page, 'Hot');
    await page.keyboard.press('Control+m');
    const chooser = page.waitForEvent('filechooser');
    await page.keyboard.press('Tab');
    await expect(button('Add table file')).toBeFocused();
    await page.keyboard.press('Tab');
    await expect(button('Choose file')).toBeFocused();
    await page.keyboard.press('Enter');
    await (
      await chooser
    ).setFiles({ name: 'day.csv', mimeType: 'text/csv', buffer: Buffer.from('machine,celsius\nkiln,120\n') });
    await page.getByLabel('Default event type').fill('Reading');
    await expect(results).toContainText('kiln has 120 degrees');
  });

  await test.step('the language server finds, mends, completes, describes and formats', async () => {
    await replace(page, '.where', '.wher');
    await expect(findings.first()).toContainText(/error\s*Line 2/);
    await expect(results).toContainText('The program cannot run. Line 2');
    await expect(page.locator('.suggest-widget')).toBeVisible();
    await check();
    await page.keyboard.press('Escape');
    await check();
    await findings.getByRole('button', { name: /where/ }).click();
    await expect(page.getByText('No problems found.')).toBeVisible();

    await replace(page, '.where', '.wher');
    await expect(page.locator('.squiggly-error')).toBeVisible();
    await page.keyboard.press('Control+.');
    await expect(page.locator('.context-view > .action-widget')).toContainText('where');
    await page.keyboard.press('Enter');
    await expect(page.getByText('No problems found.')).toBeVisible();

    await select(page, 'where');
    await page.keyboard.press('Control+k');
    await page.keyboard.press('Control+i');
    await expect(page.locator('.monaco-hover').first()).toContainText('condition');
    await page.keyboard.press('Control+End');
    await page.keyboard.type('stream   Counts=Reading .wind');
    await expect(page.locator('.suggest-widget')).toContainText('window');
    await check();
    await page.keyboard.press('Enter');
    await expect.poll(() => programText(page)).toContain('.window(');
    const rest = (await programText(page)).split('Counts=Reading')[1];
    await replace(page, rest, ' .window( 10 ) .aggregate(n:count()) .emit(n:n)');
    await button('Format').click();
    await expect.poll(() => programText(page)).toMatch(/stream Counts = Reading\s+\.window\(10\)/);
  });

  await test.step('the draft survives a reload, and is not shown to another tenant', async () => {
    const draft = await programText(page);
    // As signing in does, without the fixture's clearing of the tab.
    const become = async (key: string) => {
      await page.evaluate((given) => sessionStorage.setItem('varpulis-key', given), key);
      await page.reload();
      await expect(page.getByText('No problems found.')).toBeVisible();
    };
    await become(south.key);
    expect(await programText(page)).not.toContain('Counts');
    await become(north.key);
    expect(await programText(page)).toBe(draft);
  });

  await test.step('it is deployed, and its own events are the sample', async () => {
    await button('Deploy').click();
    await expect(page.getByText('Enter a pipeline name.')).toBeVisible();
    await page.getByLabel('Pipeline name').fill('ovens');
    await button('Deploy').click();
    await dialog.getByRole('button', { name: 'Deploy' }).click();
    await expect(page.getByText('Version 1 is deployed.')).toBeVisible();
    id = page.url().split('/').at(-1)!;
    expect(await deployed()).toContain('celsius > 80');
    await expect(page.locator('[data-test=recording]')).toContainText('No recorded events');
    await north.send(
      id,
      readings.map((fields) => ({ event_type: 'Reading', timestamp: new Date().toISOString(), fields })),
    );
    await page.getByLabel('Time range').selectOption('Last 5 minutes');
    await expect(results).toContainText(/3 events: \d results, 3 alerts/);
    await expect(page.locator('body')).not.toContainText('southern');
    await check();
    await picture('editor');
  });

  await test.step('a test is made of the sample, fails when the rule changes, and runs in a terminal too', async () => {
    const card = page.locator('[data-test=test]');
    await page.getByRole('tab', { name: 'Tests' }).click();
    await button('Create from sample').click();
    await expect(card.getByRole('heading')).toHaveText(/^passed/);
    await expect(card.getByRole('textbox')).toHaveValue(/alert Hot: pump has 85 degrees/);
    await replace(page, '80', '90');
    await expect(card.locator('pre')).toContainText(/^- .*pump/m);
    await check();
    await picture('editor-tests');
    await button('Accept actual output').click();
    await expect(card.getByRole('heading')).toHaveText(/^passed/);
    const download = page.waitForEvent('download');
    await button('Save as file').click();
    const file = test.info().outputPath('saved.scn');
    await (await download).saveAs(file);
    expect(execFileSync(binary, ['test', file], { encoding: 'utf8' })).toContain('1 passed');
  });

  await test.step('the plan says what becomes of state and alerts, and so does the question', async () => {
    await page.getByRole('tab', { name: 'Plan' }).click();
    await replace(page, 'window(10)', 'window(1m)');
    await expect(fates).toHaveText([/Hot.*state preserved/, /Counts.*state reset/]);
    await expect(page.locator('[data-test=lost]')).toContainText(/pump.*85 is 5 below 90/s);
    await expect(page.locator('[data-test=gained]')).toContainText(/Counts.*window\(1m\)/s);
    await check();
    await picture('editor-plan');
    await button('Deploy').click();
    await expect(dialog).toContainText('Counts will be reset');
    await expect(dialog).toContainText('1 gained, 1 lost, 0 changed, 2 unchanged');
    expect(await deployed()).toContain('window(10)');
    await dialog.getByRole('button', { name: 'Deploy' }).click();
    await expect(notice).toHaveText(/\. Counts was reset and lost its state\.$/);
    await expect(page.getByText('Version 2 is deployed.')).toBeVisible();
    await expect(page.getByText('draft, not deployed')).toBeHidden();
    await expect(fates).toHaveText([/unchanged/, /unchanged/]);
    expect(await deployed()).toContain('window(1m)');
  });

  await test.step('versions show their differences, and lead back', async () => {
    await page.getByRole('link', { name: 'Versions' }).click();
    await expect(page.locator('del')).toHaveText([/celsius > 80/, /window\(10\)/]);
    await expect(page.locator('ins')).toHaveText([/celsius > 90/, /window\(1m\)/]);
    await page.getByRole('link', { name: /^Version 1/ }).click();
    await page.getByLabel('Compared with').selectOption('Version 2');
    await expect(page.locator('ins').first()).toHaveText(/celsius > 80/);
    await expect(fates.last()).toHaveText(/Counts.*state reset/);
    await check();
    await picture('versions');
    await button('Roll back to version 1').click();
    await expect(dialog).toContainText(/as version 3.*Counts will be reset/s);
    await dialog.getByRole('button', { name: 'Roll back to version 1' }).click();
    await expect(notice).toHaveText(/to version 1\. Counts was reset and lost its state\.$/);
    await expect(page.getByRole('link', { name: /^Version 3\s*deployed/ })).toBeVisible();
    expect(await deployed()).toContain('window(10)');
  });

  await test.step('who may only read tries rules, deploys none, and sees no other tenant', async () => {
    await page.emulateMedia({ colorScheme: 'dark' });
    await signIn(await north.newKey('read'), `/rules/${id}/versions?version=1`);
    await expect(fates.first()).toBeVisible();
    await expect(button('Roll back to version 1')).toHaveCount(0);
    await page.goto(`/console/rules/${theirs}`);
    await expect(page.getByRole('alert')).toContainText('pipeline not found');
    await page.evaluate(() => localStorage.setItem('varpulis-language', 'de'));
    await page.goto(`/console/rules/${id}`);
    await replace(page, '80', '98');
    await expect(page.getByText(/3 Ereignisse: .*, 1 Alarm\./)).toBeVisible();
    await expect(button('Bereitstellen')).toHaveCount(0);
    await check();
    await picture('editor-dark');
  });
});
