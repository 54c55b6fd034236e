// Assertions on the overall status. The configured timeout of 30 seconds is also the promised detection time.
import type { Page } from '@playwright/test';
import { expect, type Caller } from './fixture';
import { reading } from './fixture/plant';

const sign = (page: Page) => page.getByRole('heading', { level: 1 }).locator('.v-icon');
export const issue = (page: Page, code: string) => page.locator(`[data-test=issue-${code}]`);

export async function expectGreen(page: Page): Promise<void> {
  await expect(sign(page)).toHaveClass(/text-success/);
  await expect(page).toHaveTitle(/healthy/);
  await expect(page.locator('[data-test^=issue-], [data-test=stale]')).toHaveCount(0);
}

export async function expectNotGreen(page: Page): Promise<void> {
  await expect(sign(page)).not.toHaveClass(/text-success/);
  await expect(page).not.toHaveTitle(/healthy|fehlerfrei/);
}

export async function expectIssue(page: Page, code: string, text: string | RegExp): Promise<void> {
  await expect(issue(page, code)).toContainText(text);
  await expectNotGreen(page);
}

/** Readings that `hot` evaluates without raising an alert. */
export const sendNormal = (tenant: Caller, pipeline: string, count = 1) =>
  tenant.send(pipeline, Array(count).fill(reading(0, 'oven', 20)));
