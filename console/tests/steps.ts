// What operators and administrators do on many pages.
import type { Locator, Page } from '@playwright/test';
import { expect } from './fixture';

export const button = (within: Page | Locator, name: string | RegExp) =>
  within.getByRole('button', { name, exact: true });
export const row = (page: Page, text: string | RegExp) => page.getByRole('row').filter({ hasText: text });
export const panel = (page: Page, name: string | RegExp) => page.getByRole('region', { name });

/** By the navigation. */
export async function goTo(page: Page, name: string): Promise<void> {
  await page.locator('nav.v-navigation-drawer').getByRole('link', { name, exact: true }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(name);
}

/** Agrees to the open question, which has to name this effect. */
export async function agree(page: Page, effect: string | RegExp, action: string): Promise<void> {
  const question = page.getByRole('dialog').filter({ hasText: effect });
  await button(question, action).click();
  await expect(question).toBeHidden();
}
