// What the extension asks of a running engine, and hears from it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import test from 'node:test';

import { type Address, Connection, sendEvents, urlOf } from '../src/connection';
import { LiveData } from '../src/live_data';
import { runProgram } from '../src/program';
import { folderWith, program } from './varpulis';

test('results, alerts, streams and numbers of an engine with a key', async (context) => {
  const key = 'key-for-tests';
  const folder = folderWith(context, { 'rules.vpl': 'stream Hot = Reading .where(celsius > 90) .alert(message: "hot: {celsius}") .emit(celsius: celsius)\n' });
  const engine = spawn(program, ['server', '--port', '0'], { cwd: folder, env: { ...process.env, VARPULIS_API_KEY: key }, stdio: ['ignore', 'pipe', 'ignore'] });
  context.after(async () => {
    if (engine.kill()) await once(engine, 'exit');
  });
  const [greeting] = (await Promise.race([once(engine.stdout, 'data'), once(engine.stdout, 'end')])) as [Buffer?];
  assert.ok(greeting, 'the server exited before it printed its address');
  const port = Number(/serves at http:\/\/127\.0\.0\.1:(\d+)/.exec(String(greeting))?.[1]);
  const address: Address = { host: '127.0.0.1', port, key };

  await assert.rejects(sendEvents({ ...address, key: 'another' }, []), /key/);
  await assert.rejects(sendEvents(address, []), /no pipeline/);
  const deployed = await runProgram(program, ['deploy', path.join(folder, 'rules.vpl'), '--server', urlOf(address)], { variables: { VARPULIS_API_KEY: key } });
  assert.equal(deployed.code, 0, deployed.errors);

  const data = new LiveData();
  const waiting = new Map<string, () => void>();
  const until = (part: string) => new Promise<void>((resolve) => waiting.set(part, resolve));
  const connection = new Connection(async () => address, (message) => waiting.get(data.take(message) ?? '')?.(), () => undefined);
  context.after(() => connection.close());
  const [streams, metrics, events, alerts] = [until('streams'), until('metrics'), until('events'), until('alerts')];
  connection.open();
  await Promise.all([streams, metrics]);
  assert.deepEqual(data.streams, [{ name: 'Hot', program: 'rules', events: 0 }]);
  assert.equal(await sendEvents(address, [{ event_type: 'Reading', fields: { celsius: 95 } }]), '1 event sent to 1 pipeline, 1 result');
  await Promise.all([events, alerts]);
  assert.deepEqual([data.events[0]?.title, data.events[0]?.text], ['Hot', 'celsius: 95']);
  assert.deepEqual([data.alerts[0]?.title, data.alerts[0]?.text], ['Hot', 'hot: 95']);
});
