// Scenario files in the view of tests: `varpulis test` runs them.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import * as vscode from 'vscode';

import { runProgram } from './program';
import { lineOf, outcomes, titleOf } from './scenario_results';
import { enginePath } from './settings';

const files = '**/{*.scn,*.vpl.test}';
const filesMax = 5000;

export function showScenarios(): vscode.Disposable[] {
  const controller = vscode.tests.createTestController('varpulis', 'Varpulis scenarios');

  const add = async (uri: vscode.Uri) => {
    const title = titleOf(Buffer.from(await vscode.workspace.fs.readFile(uri)).toString('utf8'));
    const item = controller.createTestItem(uri.toString(), vscode.workspace.asRelativePath(uri), uri);
    item.description = title;
    item.range = new vscode.Range(0, 0, 0, 0);
    controller.items.add(item);
  };
  const find = async () => {
    controller.items.replace([]);
    await Promise.all((await vscode.workspace.findFiles(files, undefined, filesMax)).map(add));
  };
  controller.resolveHandler = async (item) => {
    if (!item) await find();
  };
  controller.refreshHandler = find;

  const watcher = vscode.workspace.createFileSystemWatcher(files);
  watcher.onDidCreate(add);
  watcher.onDidChange(add);
  watcher.onDidDelete((uri) => controller.items.delete(uri.toString()));

  controller.createRunProfile('Run', vscode.TestRunProfileKind.Run, (request, token) => run(controller, request, token), true);
  return [controller, watcher];
}

async function run(controller: vscode.TestController, request: vscode.TestRunRequest, token: vscode.CancellationToken): Promise<void> {
  const chosen: vscode.TestItem[] = [];
  if (request.include) chosen.push(...request.include);
  else controller.items.forEach((item) => chosen.push(item));
  const byPath = new Map(chosen.filter((item) => !request.exclude?.includes(item)).map((item) => [item.uri?.fsPath ?? '', item]));
  const run_ = controller.createTestRun(request);
  const stop = new AbortController();
  token.onCancellationRequested(() => stop.abort());
  const folder = await mkdtemp(path.join(tmpdir(), 'varpulis-'));
  try {
    for (const item of byPath.values()) run_.started(item);
    const report = path.join(folder, 'results.xml');
    const answer = await runProgram(enginePath(), ['test', '--verbose', '--junit', report, ...byPath.keys()], { signal: stop.signal });
    run_.appendOutput((answer.output + answer.errors).replaceAll('\n', '\r\n'));
    const known = new Map(outcomes(await readFile(report, 'utf8').catch(() => '')).map((outcome) => [path.resolve(outcome.path), outcome]));
    for (const [file, item] of byPath) {
      const outcome = known.get(file);
      if (!outcome) {
        if (!token.isCancellationRequested) run_.errored(item, new vscode.TestMessage(answer.errors || `${enginePath()} returned no result for this file`));
      } else if (outcome.failure) {
        const { message: text, expected, found } = outcome.failure;
        const line = lineOf(outcome.failure, await readFile(file, 'utf8'));
        const message = expected || found ? vscode.TestMessage.diff(text, expected, found) : new vscode.TestMessage(text);
        if (item.uri) message.location = new vscode.Location(item.uri, new vscode.Position(line - 1, 0));
        run_.failed(item, message);
      } else {
        run_.passed(item);
      }
    }
  } finally {
    run_.end();
    await rm(folder, { recursive: true, force: true });
  }
}
