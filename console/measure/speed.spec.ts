// How large the first view is, how soon it can be used, and how a list of 100,000 alerts scrolls.
import { loadavg } from 'node:os';
import type { Locator } from '@playwright/test';
import { expect, test } from '../tests/fixture';
import { bytesLoaded, hot, reading } from '../tests/fixture/plant';
import { manyRows, manySource, trySample } from '../tests/results';

const stored = 100_000;
const batch = 2000;
const loads = 7;
const frames = 300;

const quantile = (values: number[], share: number) =>
  [...values].sort((a, b) => a - b)[Math.floor(share * (values.length - 1))];
const spread = (ms: number[]) =>
  `median ${quantile(ms, 0.5).toFixed(1)} ms, 95 % ${quantile(ms, 0.95).toFixed(1)} ms, worst ${quantile(ms, 1).toFixed(1)} ms`;

test('size and speed', async ({ page, context, north, signIn }) => {
  const ovens = await north.deploy('ovens', hot);
  for (let sent = 0; sent < stored; sent += batch) {
    await north.send(
      ovens,
      Array.from({ length: batch }, (_none, i) => reading(sent + i, `oven-${sent + i}`, 91 + (i % 20))),
    );
    await north.call('GET', '/api/v1/alerts?limit=1'); // waits until they are stored
  }
  await signIn(north.key);
  const browser = await context.newCDPSession(page);
  await browser.send('Network.enable');
  await browser.send('Network.setCacheDisabled', { cacheDisabled: true });
  await browser.send('Performance.enable', { timeDomain: 'threadTicks' });
  /** Processor time of the page's thread, which other work on the machine hardly changes. */
  const workMs = async () =>
    1000 * (await browser.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'TaskDuration')!.value;
  // Usable: the frame is drawn that has the sentence, the pipelines and the last alerts.
  await page.addInitScript(() => {
    const observer = new MutationObserver(() => {
      if (!document.querySelector('[data-test=alert]')) return;
      observer.disconnect();
      requestAnimationFrame(() => setTimeout(() => performance.mark('usable')));
    });
    observer.observe(document, { childList: true, subtree: true });
  });
  const usable: number[] = [];
  for (let i = 0; i < loads; i++) {
    await page.goto('about:blank');
    await page.goto('/console/');
    const mark = await page.waitForFunction(() => performance.getEntriesByName('usable')[0]?.startTime, null, {
      polling: 200,
    });
    usable.push(await mark.jsonValue());
  }
  console.log(`first view: ${await bytesLoaded(page)} bytes compressed`);
  console.log(`usable after: ${spread(usable)} (${loads} loads without the cache)`);

  await page.goto('/console/alerts');
  const list = page.locator('[data-test=alerts]');
  /** Times between frames, while each scrolls so far: for so many frames, or until the list has all alerts. */
  const scroll = (pixels: number, count: number) =>
    list.evaluate(
      async (element, [pixels, count]) => {
        const times: number[] = [];
        const goesOn = () => (count ? times.length < count : element.querySelector('[aria-setsize="-1"]'));
        for (let before = await new Promise(requestAnimationFrame); goesOn();) {
          element.scrollTop += pixels;
          const now = await new Promise(requestAnimationFrame);
          times.push(now - before);
          before = now;
        }
        return times;
      },
      [pixels, count],
    );
  const report = async (what: string, pixels: number, count: number) => {
    const before = await workMs();
    const times = await scroll(pixels, count);
    const work = ((await workMs()) - before) / times.length;
    console.log(`${times.length} frames ${what}: ${spread(times)}; the page works ${work.toFixed(1)} ms for each`);
  };
  await report('while all alerts load', 10_000, 0);
  await expect(page.getByRole('heading', { name: '100,000 alerts' })).toBeVisible();
  const height = await list.evaluate((element) => (element.scrollTo(0, 0), element.scrollHeight));
  await report('from the first to the last, all rows new in each', height / frames, frames);
  await report('at the pace of a wheel, 120 pixels each', -120, frames);
  await browser.send('HeapProfiler.collectGarbage');
  console.log(`heap with all of them: ${((await browser.send('Runtime.getHeapUsage')).usedSize / 1e6).toFixed(1)} MB`);

  const groups = page.locator('[data-test=alert-group]').first();
  const rule = page.locator('[data-test=alert-rule]');
  const time = async (what: string, control: Locator, result: Locator) => {
    const begun = performance.now();
    await control.dispatchEvent('click');
    await result.waitFor();
    console.log(`${what}: ${(performance.now() - begun).toFixed(0)} ms`);
  };
  const link = (name: string) => page.getByRole('link', { name, exact: true });
  await time('first page of 100,000 groups', link('Groups'), groups);
  await time('summary by rule', link('List'), rule.getByText('100,000 open'));
  await time(
    'acknowledging all',
    rule.getByRole('button', { name: 'Acknowledge' }),
    rule.getByText('100,000 acknowledged'),
  );
  console.log(`load of the machine in the last minute: ${loadavg()[0].toFixed(1)}`);
});

test('a table of 100,000 results', async ({ page, north, signIn }) => {
  await signIn(north.key, '/rules/new');
  const results = await trySample(page, manySource, manyRows());
  const button = (name: string) => results.getByRole('button', { name, exact: true });
  await button('Load all').waitFor();
  const begun = performance.now();
  await button('Load all').click();
  await results.getByText('100,000 rows').waitFor();
  console.log(`running and loading all results: ${(performance.now() - begun).toFixed(0)} ms`);

  /** From the click until the next frame is drawn. */
  const time = async (what: string, control: Locator) => {
    const ms = await control.evaluate(async (element: HTMLElement) => {
      const start = performance.now();
      element.click();
      await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
      return performance.now() - start;
    });
    console.log(`${what}: ${ms.toFixed(0)} ms`);
  };
  for (const name of ['third', 'sensor', 'at', 'Time']) await time(`sorting by ${name}`, button(name));
  const times = await results.locator('[data-test=result-rows]').evaluate(async (element, count) => {
    const ends = [await new Promise(requestAnimationFrame)];
    while (ends.length <= count) {
      element.scrollTop += element.scrollHeight / count;
      ends.push(await new Promise(requestAnimationFrame));
    }
    return ends.slice(1).map((end, index) => end - ends[index]);
  }, frames);
  console.log(`${frames} frames from the first result to the last: ${spread(times)}`);
  // The first click also loads the code of the chart.
  await button('Chart').click();
  await results.locator('[data-test=series]').waitFor({ state: 'attached' });
  await button('Chart').click();
  await time('drawing the chart', button('Chart'));
  console.log(`load of the machine in the last minute: ${loadavg()[0].toFixed(1)}`);
});
