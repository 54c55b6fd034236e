// What is around every page: the ways in, roles, addresses.
import { expect, test } from './fixture';
import { startReceiver } from './fixture/receiver';

const github = await startReceiver();
const elsewhere = new URL(github.url).origin;

test.describe('a server with keys', () => {
  // The provider is only offered here, never visited.
  const provider = ['--github-client-id', 'console', '--github-client-secret', 'secret', '--github-roles', '*=viewer'];
  test.use({ serverOptions: { words: [...provider, '--github-url', elsewhere, '--public-url', elsewhere] } });

  test('people sign in, and are offered what their role may do', async ({
    page,
    server,
    north,
    signIn,
    check,
    picture,
  }) => {
    const heading = page.getByRole('heading', { level: 1 });
    const navigation = page.getByRole('navigation', { name: 'Main menu' });
    const password = 'correct horse battery';
    const vera = await north.call('POST', '/auth/users', { username: 'vera', password, role: 'viewer' });

    await test.step('wrong keys and passwords are told apart', async () => {
      await page.goto('/console/alerts?key=press');
      await expect(page.getByRole('link', { name: 'Sign in with GitHub' })).toBeVisible();
      await expect(page.getByRole('link', { name: /SSO/ })).toBeHidden();
      await picture('sign-in');
      for (const [key, answer] of [
        ['two words', 'without spaces'],
        ['vpl_unknown', 'Invalid API key'],
        [await north.newKey('inject'), 'no read access'],
      ]) {
        await page.getByLabel('API key', { exact: true }).fill(key);
        await page.getByRole('button', { name: 'Use this key' }).click();
        await expect(page.getByText(answer)).toBeVisible();
      }
      await page.getByLabel('Username', { exact: true }).fill('vera');
      await page.getByLabel('Password', { exact: true }).fill('wrong');
      await page.keyboard.press('Enter');
      await expect(page.getByText('Incorrect username or password.')).toBeVisible();
      expect(github.requests).toBe(0);
      await check();
    });

    await test.step('a viewer comes to the page that was asked for, and has no administration', async () => {
      await page.getByLabel('Password', { exact: true }).fill(password);
      await page.keyboard.press('Enter');
      await expect(page.getByLabel('Key', { exact: true })).toHaveValue('press');
      await expect(navigation.getByRole('link', { name: 'Alerts' })).toHaveAttribute('aria-current', 'page');
      await expect(navigation).not.toContainText('Administration');
      await page.goto('/console/tenants');
      await expect(heading).toHaveText('Access denied');
    });

    await test.step('old bookmarks lead on, and unknown addresses say so', async () => {
      await page.goto('/console/monitoring');
      await expect(heading).toHaveText('Alerts');
      await page.goto('/console/nowhere');
      await expect(heading).toHaveText('Page not found');
      await check();
    });

    await test.step('on a telephone the navigation opens by its button', async () => {
      await page.setViewportSize({ width: 360, height: 740 });
      await page.getByRole('button', { name: 'Main menu' }).click();
      await check();
      await navigation.getByRole('link', { name: 'Overview' }).click();
      await expect(heading).toHaveText('No pipeline is deployed yet');
      await expect(navigation).not.toBeInViewport();
      await expect(page.getByRole('link', { name: 'Create rule' })).toBeHidden();
    });

    await test.step('an open page ends with the account', async () => {
      await north.call('PUT', `/auth/users/${vera.id}`, { disabled: true });
      await expect(page.getByText('Your session has ended')).toBeVisible();
    });

    await test.step('the key of the server is known as that, until it is forgotten', async () => {
      await signIn(server.key);
      await page.getByRole('button', { name: 'Account and settings' }).click();
      await expect(page.getByText('Server administrator')).toBeVisible();
      await page.getByRole('button', { name: 'Sign out and clear key' }).click();
      await expect(heading).toHaveText('Sign in');
      expect(await page.evaluate(() => sessionStorage.length)).toBe(0);
    });
  });
});

test.describe('a server without keys', () => {
  test.use({ serverOptions: { hasKey: false } });

  test('asks for none', async ({ page }) => {
    await page.goto('/');
    await expect(page).toHaveURL(/\/console\/$/);
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('No pipeline is deployed yet');
  });
});
