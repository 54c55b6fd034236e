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
    await agree(page, 'it is shown this once', 'I have kept it');
    await expect(page.locator('body')).not.toContainText(secret);
    return new Caller(server, secret);
  }

  await test.step('a new tenant, and limits that count', async () => {
    await signIn(server.key, '/tenants');
    await expect(row(page, 'north')).toContainText('2 of 1,000');
    await expect(button(row(page, 'default'), /^(Suspend|Remove)$/)).toHaveCount(0);
    await button(page, 'New tenant').click();
    await page.getByLabel('Name').fill(`kestrel ${markup}`);
    await page.getByLabel('Tier').fill('free');
    await page.keyboard.press('Enter');
    const newcomer = await keepKey();
    await newcomer.deploy('kestrel rules', hot);

    await button(row(page, 'north'), 'Limits').click();
    await page.getByLabel('Pipelines', { exact: true }).fill('2');
    await page.getByLabel('Events in a month').fill('10');
    await check();
    await agree(page, 'They count for north at once', 'Set the limits');
    await expect(row(page, 'north')).toContainText('3 of 10');
    await expect(row(page, markup)).toContainText('1 of 2');
    await expect(north.deploy('third', hot)).rejects.toThrow('quota_exceeded');
    await check();
    await picture('tenants');
  });

  await test.step('a key is shown once, has its rights, and is revoked', async () => {
    await row(page, 'north').getByRole('link', { name: 'Keys' }).click();
    await button(page, 'New key').click();
    await page.getByLabel('Who or what it is for').fill('gate');
    await page.getByLabel('send events').check();
    await check();
    await picture('new-key');
    await agree(page, 'has these rights in north', 'Make the key');
    await check();
    const gate = await keepKey();
    await expect(row(page, 'gate')).toContainText('look, send events');
    await gate.send(id, [reading(4, 'press', 23)]);
    await expect(gate.call('DELETE', `/api/v1/pipelines/${id}`)).rejects.toThrow('403');
    await button(row(page, 'gate'), 'Revoke').click();
    await agree(page, 'is refused from now on', 'Revoke');
    await expect(row(page, 'gate')).toContainText('revoked');
    await expect(gate.call('GET', '/api/v1/usage')).rejects.toThrow('401');
    await check();
  });

  await test.step('a person gets a role, and is shut out', async () => {
    await goTo(page, 'People');
    await button(page, 'New person').click();
    await page.getByLabel('Name').fill('ada');
    await page.getByLabel('Password').fill('short');
    await page.getByLabel('Tenant').selectOption({ label: 'north' });
    await button(page, 'Add').click();
    await expect(page.getByRole('dialog').getByRole('alert').filter({ hasText: 'refuses' })).toContainText('password');
    await page.getByLabel('Password').fill(password);
    await expect(page.getByRole('dialog')).not.toContainText(password);
    await agree(page, 'A viewer may look', 'Add');
    await button(row(page, 'ada'), 'Change').click();
    await page.getByLabel('Role').selectOption('Operator');
    await agree(page, 'An operator may send events', 'Change');
    expect(await signsIn('ada')).toBe('operator');
    await button(row(page, 'ada'), 'Shut out').click();
    await agree(page, 'Ends all sessions of ada', 'Shut out');
    await expect(button(row(page, 'ada'), 'Admit')).toBeVisible();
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
      ['People', 'ada'],
      ['Keys', 'gate'],
      ['Audit', 'Deploy a pipeline'],
    ]) {
      await goTo(page, name);
      await expect(row(page, own).first()).toBeVisible();
      await expect(page.locator('body')).not.toContainText('kestrel');
    }
    await page.goto('/console/tenants');
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('This page is not for your role');
  });

  await test.step('a tenant is suspended, and removed', async () => {
    await page.emulateMedia({ colorScheme: 'dark' });
    await signIn(server.key, '/tenants');
    await button(row(page, 'north'), 'Suspend').click();
    await agree(page, 'Ends 2 pipelines of north at once', 'Suspend');
    await expect(north.call('GET', '/api/v1/usage')).rejects.toThrow('401');
    await button(row(page, 'north'), 'Activate').click();
    await agree(page, 'count again', 'Activate');
    expect((await north.call('GET', '/api/v1/pipelines')).total).toBe(2);
    await button(row(page, 'north'), 'Remove').click();
    await page.getByRole('dialog').waitFor();
    await page.keyboard.press('Escape');
    await button(row(page, 'north'), 'Remove').click();
    await agree(page, 'Ends 2 pipelines of north; their state is removed', 'Remove');
    await expect(row(page, 'north')).toBeHidden();
    await goTo(page, 'Audit');
    await expect(row(page, 'Remove a tenant')).toHaveCount(1);
    await check();
    await picture('audit');
  });
});
