// The administrator asks: who may do what, and who uses how much?
import { Caller, expect, markup, test } from './fixture';
import { hot, reading } from './fixture/plant';
import { agree, button, goTo, row } from './steps';

const password = 'a long way to the north';

test('administrator: tenants, keys and people', async ({ page, server, north, signIn, check, picture }) => {
  const id = await north.deploy('heat', hot);
  await north.deploy('more heat', hot);
  await north.send(id, [reading(1, 'press', 20), reading(2, 'press', 21), reading(3, 'press', 22)]);
  const signsIn = (username: string) =>
    new Caller(server, '').call('POST', '/auth/login', { username, password }).then(
      ({ user }) => user.role,
      () => 'refused',
    );
  async function keepKey(): Promise<Caller> {
    const secret = await page.locator('[data-test=secret]').innerText();
    await agree(page, 'It will not be shown again', 'I have saved the key');
    await expect(page.locator('body')).not.toContainText(secret);
    return new Caller(server, secret);
  }

  await test.step('a new tenant, and limits that count', async () => {
    await signIn(server.key, '/tenants');
    await expect(row(page, 'north')).toContainText('2 of 1,000');
    await expect(button(row(page, 'default'), /^(Suspend|Delete)$/)).toHaveCount(0);
    await button(page, 'New tenant').click();
    await page.getByLabel('Name').fill(`kestrel ${markup}`);
    await page.getByLabel('Tier').fill('free');
    await page.keyboard.press('Enter');
    const newcomer = await keepKey();
    await newcomer.deploy('kestrel rules', hot);

    await button(row(page, 'north'), 'Quotas').click();
    await page.getByLabel('Pipelines', { exact: true }).fill('2');
    await page.getByLabel('Events per month').fill('10');
    await check();
    await agree(page, 'Quotas apply to north immediately', 'Save quotas');
    await expect(row(page, 'north')).toContainText('3 of 10');
    await expect(row(page, markup)).toContainText('1 of 2');
    await expect(north.deploy('third', hot)).rejects.toThrow('quota_exceeded');
    await check();
    await picture('tenants');
  });

  await test.step('a key is shown once, has its rights, and is revoked', async () => {
    await row(page, 'north').getByRole('link', { name: 'API keys' }).click();
    await button(page, 'New key').click();
    await page.getByLabel('Key name').fill('gate');
    await page.getByLabel('send events').check();
    await check();
    await picture('new-key');
    await agree(page, 'grants the selected scopes in north', 'Create key');
    await check();
    const gate = await keepKey();
    await expect(row(page, 'gate')).toContainText('read, send events');
    await gate.send(id, [reading(4, 'press', 23)]);
    await expect(gate.call('DELETE', `/api/v1/pipelines/${id}`)).rejects.toThrow('403');
    await button(row(page, 'gate'), 'Revoke').click();
    await agree(page, 'stops working immediately', 'Revoke');
    await expect(row(page, 'gate')).toContainText('revoked');
    await expect(gate.call('GET', '/api/v1/usage')).rejects.toThrow('401');
    await check();
  });

  await test.step('a person gets a role, and is shut out', async () => {
    await goTo(page, 'Users');
    await button(page, 'New user').click();
    await page.getByLabel('Username').fill('ada');
    await page.getByLabel('Password').fill('short');
    await page.getByLabel('Tenant').selectOption({ label: 'north' });
    await button(page, 'Add').click();
    await expect(page.getByRole('dialog').getByRole('alert').filter({ hasText: 'rejected' })).toContainText('password');
    await page.getByLabel('Password').fill(password);
    await expect(page.getByRole('dialog')).not.toContainText(password);
    await agree(page, 'Viewers have read-only access', 'Add');
    await button(row(page, 'ada'), 'Update').click();
    await page.getByLabel('Role').selectOption('Operator');
    await agree(page, 'Operators can send events', 'Update');
    expect(await signsIn('ada')).toBe('operator');
    await button(row(page, 'ada'), 'Disable').click();
    await agree(page, 'Ends all sessions of ada', 'Disable');
    await expect(button(row(page, 'ada'), 'Enable')).toBeVisible();
    expect(await signsIn('ada')).toBe('refused');
    await check();
  });

  await test.step('who looks after one tenant sees no other', async () => {
    const tenant = (await server.administrator.call('GET', '/api/v1/tenants')).tenants.at(-1);
    await server.administrator.call('POST', '/auth/users', { username: 'kestrel', password, org_id: tenant.id });
    await signIn(north.key, `/keys?tenant=${tenant.id}`);
    await expect(page.getByRole('alert').filter({ hasText: 'tenant not found' })).toBeVisible();
    await expect(page.getByRole('link', { name: 'Tenants' })).toHaveCount(0);
    for (const [name, own] of [
      ['Users', 'ada'],
      ['API keys', 'gate'],
      ['Audit log', 'Deploy pipeline'],
    ]) {
      await goTo(page, name);
      await expect(row(page, own).first()).toBeVisible();
      await expect(page.locator('body')).not.toContainText('kestrel');
    }
    await page.goto('/console/tenants');
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('Access denied');
  });

  await test.step('a tenant is suspended, and removed', async () => {
    await page.emulateMedia({ colorScheme: 'dark' });
    await signIn(server.key, '/tenants');
    await button(row(page, 'north'), 'Suspend').click();
    await agree(page, 'Stops 2 pipelines of north immediately', 'Suspend');
    await expect(north.call('GET', '/api/v1/usage')).rejects.toThrow('401');
    await button(row(page, 'north'), 'Activate').click();
    await agree(page, 'restores access', 'Activate');
    expect((await north.call('GET', '/api/v1/pipelines')).total).toBe(2);
    await button(row(page, 'north'), 'Delete').click();
    await page.getByRole('dialog').waitFor();
    await page.keyboard.press('Escape');
    await button(row(page, 'north'), 'Delete').click();
    await agree(page, 'Stops 2 pipelines of north and deletes their state', 'Delete');
    await expect(row(page, 'north')).toBeHidden();
    await goTo(page, 'Audit log');
    await expect(row(page, 'Delete tenant')).toHaveCount(1);
    await check();
    await picture('audit');
  });
});
