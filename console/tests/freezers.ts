// Four freezers in two stores, which only store and number identify.
import type { Page } from '@playwright/test';
import { markup } from './fixture';

export const hostileStore = `North ${markup}`;
export const temperature = `Temp ${markup}`;
export const limitColumn = `Limit ${markup}`;

/**
 * A row per freezer and minute for 250 minutes from `start`, except for an outage of South 1 from minute 100 to 139.
 * Freezer 2 of the hostile store has -9.5 from minute 30 to 54; all other readings are between -21.5 and -18.5.
 */
export function freezersCsv(start: number): string {
  const lines = [`timestamp,Store,Freezer,${temperature},Door`];
  for (let minute = 0; minute < 250; minute++) {
    for (const [index, store] of [hostileStore, hostileStore, 'South', 'South'].entries()) {
      if (index === 2 && minute >= 100 && minute < 140) continue;
      const isWarm = index === 1 && minute >= 30 && minute < 55;
      const celsius = isWarm ? -9.5 : -20 + 1.5 * Math.sin(minute / 9 + 2 * index);
      const time = new Date(start + minute * 60_000).toISOString();
      lines.push([time, store, (index % 2) + 1, celsius.toFixed(1), isWarm ? 'open' : 'shut'].join(','));
    }
  }
  return `${lines.join('\n')}\n`;
}

/** As a German spreadsheet saves it, with other column names, and without South 2. */
export const limitsCsv = `Nr;store;${limitColumn}\r\n1;${hostileStore};-5\r\n2;${hostileStore};-12,5\r\n1;South;-15\r\n`;

const fileOf = (name: string, content: string) => ({ name, mimeType: '', buffer: Buffer.from(content) });
export const chooseReadings = (page: Page, content: string) =>
  page.locator('input[type=file]').setInputFiles(fileOf('freezers.csv', content));
export const chooseLimits = (page: Page, content: string, name = 'limits.csv') =>
  page.locator('[data-test=limits-file]').setInputFiles(fileOf(name, content));
