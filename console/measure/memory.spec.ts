// The memory of two tabs, on shift and in the explorer, while a server finds 300 alerts a second.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '../tests/fixture';
import { hot, reading } from '../tests/fixture/plant';

const minutes = Number(process.env.MINUTES ?? 1);
const alertsASecond = 300;

test('memory', async ({ context, north }) => {
  const ovens = await north.deploy('ovens', hot);
  await context.addInitScript((key) => location.host && sessionStorage.setItem('varpulis-key', key), north.key);
  const tabs = [];
  for (const path of ['/', '/alerts']) {
    const page = await context.newPage();
    await page.goto(`/console${path}`);
    tabs.push({ path, page, browser: await context.newCDPSession(page) });
  }

  const start = Date.now();
  let sent = 0;
  for (let minute = 1; minute <= minutes; minute++) {
    while (sent < minute * 60 * alertsASecond) {
      await sleep(Math.max(0, start + (sent / alertsASecond) * 1000 - Date.now()));
      await north.send(
        ovens,
        Array.from({ length: alertsASecond }, (_none, i) =>
          reading((sent + i) / alertsASecond, `oven-${sent + i}`, 95),
        ),
      );
      sent += alertsASecond;
    }
    const figures = [];
    for (const { path, page, browser } of tabs) {
      // A tab that had stopped following would be flat as well. The text is asked for so, since locators keep elements.
      const newest = () => page.evaluate(() => document.querySelector('[data-test=alert]')?.textContent);
      await expect.poll(newest).toContain(`oven-${sent - 1} is`);
      await browser.send('HeapProfiler.collectGarbage');
      const { usedSize } = await browser.send('Runtime.getHeapUsage');
      const { nodes, jsEventListeners } = await browser.send('Memory.getDOMCounters');
      figures.push(`${path} ${(usedSize / 1e6).toFixed(2)} MB, ${nodes} nodes, ${jsEventListeners} listeners`);
    }
    console.log(`minute ${minute}, ${sent} alerts: ${figures.join('; ')}`);
  }
});
