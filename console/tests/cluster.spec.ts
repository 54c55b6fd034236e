// The operator of several coordinators asks: who leads, who is missing, and what has moved?
import { existsSync } from 'node:fs';
import { expect, Server, test } from './fixture';
import { etcd, freePorts, launch, launchWorkers } from './fixture/cluster';
import { hot } from './fixture/plant';
import { binary } from './fixture/server';
import { agree, button, panel } from './steps';

const amongPeers = test.extend<{ peers: { first: Server; startSecond(): () => Promise<unknown> } }>({
  peers: async ({}, use) => {
    const [clients, members, ...ports] = await freePorts(4);
    const url = `http://127.0.0.1:${clients}`;
    const words = (name: string) => ['--etcd', url, '--node-name', name, '--lease-time', '60s'];
    const first = new Server(words('alder'), true, 'coordinator');
    const peer = `http://127.0.0.1:${members}`;
    const listening = ['--listen-client-urls', url, '--advertise-client-urls', url, '--listen-peer-urls', peer];
    const ends = [launch(etcd, ['--data-dir', 'etcd', ...listening], first)];
    try {
      first.url = `http://127.0.0.1:${ports[0]}`;
      await first.start();
      await expect.poll(async () => (await fetch(`${first.url}/ready`)).ok, { timeout: 60_000 }).toBe(true);
      ends.push(...launchWorkers(first));
      const startSecond = () => {
        ends.push(
          launch(binary, ['coordinator', '--port', `${ports[1]}`, '--state-dir', 'birch', ...words('birch')], first),
        );
        return ends.at(-1)!;
      };
      await use({ first, startSecond });
    } finally {
      await Promise.all(ends.map((end) => end()));
      await first.remove();
    }
  },
  server: ({ peers }, use) => use(peers.first),
});

amongPeers.skip(!existsSync(etcd), 'etcd is not built');

amongPeers('cluster: coordinators and moves', async ({ page, server, peers, signIn, check, picture }) => {
  const status = () => server.administrator.call('GET', '/api/v1/cluster/status');
  const fine = async () => (await status()).coordinators.filter((each: any) => !each.trouble).length;
  const patient = expect.configure({ timeout: 60_000 });
  const endSecond = peers.startSecond();
  await patient.poll(fine).toBe(2);
  await patient
    .poll(async () => (await status()).workers.map((each: any) => each.takes_no_pipelines))
    .toEqual(['', '']);
  for (const name of ['kestrel', 'merlin']) await server.administrator.deploy(name, hot);

  await signIn(server.key, '/cluster');
  const coordinator = (name: string) => panel(page, 'Coordinators').getByRole('row').filter({ hasText: name });
  await expect(coordinator('alder')).toContainText('leader');
  await expect(coordinator('birch')).toContainText('follower');
  const moves = panel(page, 'Migrations');
  await expect(moves).toContainText('0 of 0');

  await button(panel(page, 'w1'), 'Move').click();
  await agree(page, /Live-migrates .* and its state/, 'Move');
  await patient(moves.getByRole('row').nth(1)).toContainText(/w1\s*w2\s*manual\s*completed/);
  await button(page, 'Rebalance').click();
  await agree(page, 'until the load per core is balanced', 'Rebalance');
  await patient(moves.getByRole('row').nth(1)).toContainText(/w2\s*w1\s*rebalancing\s*completed/);

  await endSecond();
  await patient.poll(fine).toBe(1);
  await button(page, 'Refresh').click();
  await expect(coordinator('birch')).toContainText('unreachable');
  await expect(panel(page, 'Coordinators')).toContainText('Healthy: 1 of');
  await check();
  await picture('coordinators');
});
