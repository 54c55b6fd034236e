// What VS Code starts: commands by their names, and everything that goes on beside them.
import * as path from 'node:path';
import * as vscode from 'vscode';

import { Engine } from './engine';
import { Language } from './language_client';
import { refreshPanels, showGraph, showRun } from './panels';
import { runProgram } from './program';
import { showScenarios } from './scenario_tests';
import { enginePath, setting } from './settings';
import { showInlineMetrics, showViews } from './views';

/** The file in the editor, saved. */
async function currentFile(): Promise<string> {
  const document = vscode.window.activeTextEditor?.document;
  if (document?.languageId !== 'varpulis') throw new Error('open a VPL file first');
  if (document.isUntitled || !(await document.save())) throw new Error('save the file first');
  return document.uri.fsPath;
}

async function chosenEvents(file: string): Promise<string | undefined> {
  const folder = vscode.Uri.file(path.dirname(file));
  const chosen = await vscode.window.showOpenDialog({ title: 'Events', defaultUri: folder, filters: { Events: ['evt', 'jsonl', 'csv', 'json', 'log', 'gz', 'zst'], All: ['*'] } });
  return chosen?.[0]?.fsPath;
}

/** The events that lie beside a program by its name; else those that somebody chooses. */
async function eventsOf(file: string): Promise<string | undefined> {
  for (const extension of ['.evt', '.jsonl', '.csv']) {
    const beside = file.replace(/\.[^.]*$/, extension);
    const isThere = await vscode.workspace.fs.stat(vscode.Uri.file(beside)).then(() => true, () => false);
    if (isThere) return beside;
  }
  return chosenEvents(file);
}

async function showText(words: string[]): Promise<void> {
  const answer = await runProgram(enginePath(), words);
  const document = await vscode.workspace.openTextDocument({ content: answer.output || answer.errors });
  await vscode.window.showTextDocument(document, { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true, preview: true });
}

async function checkFile(language: Language): Promise<void> {
  const file = await currentFile();
  await language.check(await vscode.workspace.openTextDocument(file));
  const answer = await runProgram(enginePath(), ['check', file]);
  if (answer.code === 0) return void vscode.window.showInformationMessage((answer.output || answer.errors).split('\n', 1)[0] ?? '');
  if (answer.code !== 1) throw new Error(answer.errors);
  await vscode.commands.executeCommand('workbench.actions.view.problems');
}

async function sendOne(engine: Engine): Promise<void> {
  const text = await vscode.window.showInputBox({ title: 'Send an event to all pipelines', placeHolder: 'Reading {machine: "press", celsius: 93}' });
  if (text) void vscode.window.showInformationMessage(await engine.send(text));
}

async function sendFile(engine: Engine): Promise<void> {
  const chosen = await vscode.window.showOpenDialog({ title: 'Events', filters: { Events: ['evt', 'jsonl'] } });
  if (chosen?.[0]) void vscode.window.showInformationMessage(await engine.send(Buffer.from(await vscode.workspace.fs.readFile(chosen[0])).toString('utf8')));
}

export async function activate(context: vscode.ExtensionContext): Promise<void> {
  const engine = new Engine(context.secrets);
  const language = new Language({
    'varpulis.run': (program, _, events) => showRun(program.fsPath, events),
    'varpulis.explain': (program) => showText(['explain', program.fsPath]),
    'varpulis.whynot': (program, stream, events) => showText(['whynot', program.fsPath, '--rule', stream, '--events', events]),
  });

  const commands: Record<string, () => Promise<unknown> | Thenable<unknown>> = {
    startEngine: () => engine.start(),
    stopEngine: () => engine.stop(),
    setKey: () => engine.setKey(),
    runFile: async () => vscode.window.setStatusBarMessage(await engine.run(await currentFile()), 5000),
    runOnEvents: async () => {
      const file = await currentFile();
      const events = await eventsOf(file);
      if (events) await showRun(file, events);
    },
    checkSyntax: () => checkFile(language),
    showStreams: () => vscode.commands.executeCommand('varpulis.streams.focus'),
    showMetrics: () => vscode.commands.executeCommand('varpulis.metrics.focus'),
    injectEvent: () => sendOne(engine),
    injectEventFile: () => sendFile(engine),
    openFlowEditor: async () => showGraph(await currentFile()),
  };
  const told = async (work: () => Promise<unknown> | Thenable<unknown>) => {
    try {
      await work();
    } catch (error) {
      void vscode.window.showErrorMessage((error as Error).message);
    }
  };

  let hasBegun = false;
  const begin = (document: vscode.TextDocument) => {
    if (hasBegun || document.languageId !== 'varpulis') return;
    hasBegun = true;
    void told(() => language.restart());
    if (setting('autoStart')) void told(() => engine.start());
  };

  context.subscriptions.push(
    engine,
    language,
    ...Object.entries(commands).map(([name, work]) => vscode.commands.registerCommand(`varpulis.${name}`, () => told(work))),
    ...showViews(engine),
    ...showInlineMetrics(engine),
    ...showScenarios(),
    vscode.workspace.onDidOpenTextDocument(begin),
    vscode.workspace.onDidSaveTextDocument((document) => {
      if (document.languageId !== 'varpulis') return;
      const file = document.uri.fsPath;
      void told(() => Promise.all([language.check(document), refreshPanels(file), engine.reload(file)]));
    }),
    vscode.workspace.onDidChangeConfiguration((change) => {
      const restarts = ['enginePath', 'lspServerPath', 'enableLsp'].some((name) => change.affectsConfiguration(`varpulis.${name}`));
      if (hasBegun && restarts) void told(() => language.restart());
    }),
  );
  vscode.workspace.textDocuments.forEach(begin);
}
