// The extension as a whole, with the program, and what stands for the editor.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';

import { Editor } from './editor';
import { folderWith, program } from './varpulis';

interface Manifest {
  contributes: { commands: { command: string }[]; views: { varpulis: { id: string }[] }; configuration: { properties: Record<string, { default: unknown }> } };
}
const { contributes } = JSON.parse(readFileSync(path.resolve(__dirname, '../../package.json'), 'utf8')) as Manifest;

test('commands, views, panels and tests', async (context) => {
  const scenario = '--- program\nstream Hot = Reading .where(celsius > 90) .emit(celsius: celsius)\n--- input\n@0s  Reading {celsius: 93}\n--- expect\n';
  const rules = 'stream Hot = Reading .where(celsius > 90) .emit(celsius: celsius)\nstream Wrong = Reading .to(Nowhere)\n';
  const folder = folderWith(context, { 'rules.vpl': rules, 'hot.vpl': rules.split('\n', 1)[0] ?? '', 'hot.evt': 'Reading {celsius: 93}\n', 'good.scn': `${scenario}@0s  Hot {celsius: 93}\n`, 'bad.scn': `${scenario}@0s  Hot {celsius: 94}\n` });
  const file = (name: string) => path.join(folder, name);
  const settings = Object.fromEntries(Object.entries(contributes.configuration.properties).map(([name, { default: value }]) => [name.replace('varpulis.', ''), value]));
  const editor = new Editor({ ...settings, enginePath: program, enableLsp: false }, [file('good.scn'), file('bad.scn')]);
  const { activate } = require('../extension.js') as { activate: (context: object) => Promise<void> };
  await activate({ subscriptions: [], secrets: { get: () => Promise.resolve(undefined) } });
  assert.deepEqual([...editor.commands.keys()].sort(), contributes.commands.map(({ command }) => command).sort());
  assert.deepEqual([...editor.views.keys()].sort(), contributes.views.varpulis.map(({ id }) => id).sort());
  const run = async (command: string) => editor.commands.get(`varpulis.${command}`)?.();

  await run('checkSyntax');
  assert.deepEqual(editor.messages.splice(0), ['open a VPL file first']);
  editor.open(file('rules.vpl'), rules);
  await run('checkSyntax');
  assert.deepEqual(editor.findings.get(file('rules.vpl'))?.map((found) => found.code), ['E030']);

  editor.open(file('hot.vpl'), rules);
  await run('openFlowEditor');
  await run('runOnEvents');
  assert.deepEqual(editor.messages, []);
  const [graph, results] = editor.panels;
  assert.match(graph?.webview.html ?? '', /data-name="Hot"/);
  assert.match(results?.webview.html ?? '', /<h1>[\s\S]*Hot/);
  assert.equal(results?.title, 'hot.vpl on hot.evt');
  await run('stopEngine');
  assert.deepEqual(editor.messages.splice(0), ['no engine started by this window is running']);

  const include = ['good.scn', 'bad.scn'].map((name) => ({ uri: { fsPath: file(name) } }));
  await editor.runTests({ include }, { onCancellationRequested: () => undefined });
  assert.deepEqual(editor.results.map(({ kind }) => kind), ['passed', 'failed']);
  assert.deepEqual(editor.results[1]?.message?.location.words[1].words, [5, 0]);

  editor.settings['enginePath'] = 'varpulis-next';
  await run('startEngine');
  assert.equal(editor.messages.pop(), 'executable not found: varpulis-next. Hint: install Varpulis or set varpulis.enginePath');

  // A failed start must not count as a running engine.
  editor.settings['enginePath'] = file('missing');
  for (const attempt of ['first', 'second']) {
    await run('startEngine');
    assert.match(editor.messages.pop() ?? '', /missing could not be started/, attempt);
  }
});
