import { defineConfig } from '@playwright/test';
import { launchOptions } from './tests/fixture/chromium';

export default defineConfig({
  testDir: 'tests',
  outputDir: '../build/console-tests',
  workers: 1,
  reporter: 'list',
  forbidOnly: true,
  // Generous, for machines that have other work: tests wait for conditions, so these cost nothing where all is well.
  timeout: 300_000,
  expect: { timeout: 30_000 },
  use: {
    launchOptions,
    actionTimeout: 30_000,
    viewport: { width: 1600, height: 900 },
    locale: 'en-GB',
    timezoneId: 'Europe/Berlin',
    colorScheme: 'light',
    contextOptions: { reducedMotion: 'reduce' },
    permissions: ['clipboard-read', 'clipboard-write'],
    screenshot: 'only-on-failure',
  },
});
