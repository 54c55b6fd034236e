// Panels beside the editor: a program run on events, and its streams as a graph.
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import * as vscode from 'vscode';

import { runProgram } from './program';
import { enginePath } from './settings';
import { drawing, topologyOf } from './topology';

const escape = (text: string) => text.replace(/[&<>"]/g, (mark) => `&#${mark.charCodeAt(0)};`);

/** One panel of a kind for each file; it is made again when the file is saved. */
class Panels {
  private readonly open = new Map<string, { panel: vscode.WebviewPanel; fill: () => Promise<string> }>();

  constructor(private readonly kind: string, private readonly hear: (file: string, message: unknown) => void = () => undefined) {}

  async show(file: string, title: string, fill: () => Promise<string>): Promise<void> {
    let panel = this.open.get(file)?.panel;
    if (!panel) {
      const made = vscode.window.createWebviewPanel(this.kind, title, { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true }, { enableScripts: true, localResourceRoots: [] });
      made.onDidDispose(() => this.open.delete(file));
      made.webview.onDidReceiveMessage((message) => this.hear(file, message));
      panel = made;
    }
    panel.title = title;
    this.open.set(file, { panel, fill });
    await this.refresh(file);
  }

  async refresh(file: string): Promise<void> {
    const shown = this.open.get(file);
    if (!shown) return;
    const html = await shown.fill().catch((error: Error) => page(`<pre>${escape(error.message)}</pre>`));
    if (this.open.get(file) === shown) shown.panel.webview.html = html;
  }
}

function page(body: string, script = ''): string {
  const nonce = randomBytes(16).toString('hex');
  return `<!DOCTYPE html><html><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'nonce-${nonce}'">
<style>
  body { color: var(--vscode-foreground); font: 13px var(--vscode-font-family); padding: 12px; }
  pre { font-family: var(--vscode-editor-font-family); white-space: pre-wrap; }
  svg { font: 11px var(--vscode-font-family); }
  text { fill: var(--vscode-descriptionForeground); } .name { fill: var(--vscode-foreground); font-size: 13px; font-weight: 600; }
  rect { fill: var(--vscode-editorWidget-background); stroke: var(--vscode-charts-blue); } .source rect { stroke: var(--vscode-charts-green); } .sink rect { stroke: var(--vscode-charts-orange); }
  g { cursor: pointer; } g:hover rect, g:focus rect { stroke-width: 2; } g:focus { outline: none; }
  .edge { fill: none; stroke: var(--vscode-descriptionForeground); } marker path { fill: var(--vscode-descriptionForeground); }
</style></head><body>${body}<script nonce="${nonce}">${script}</script></body></html>`;
}

const runs = new Panels('varpulis.run');
const graphs = new Panels('varpulis.flow', (file, name) => void reveal(file, String(name)));

/** The program over the events in the order of their times, as a page that it writes itself: results, alerts, and timelines of matches. */
export async function showRun(program: string, events: string): Promise<void> {
  await runs.show(program, `${path.basename(program)} on ${path.basename(events)}`, async () => {
    const folder = await mkdtemp(path.join(tmpdir(), 'varpulis-'));
    try {
      const written = path.join(folder, 'run.html');
      const answer = await runProgram(enginePath(), ['simulate', '--program', program, '--events', events, '--dead-letter', 'none', '--quiet', '--html', written], { folder: path.dirname(program) });
      if (answer.code !== 0) throw new Error(answer.errors || answer.output);
      return await readFile(written, 'utf8');
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  });
}

export async function showGraph(program: string): Promise<void> {
  const script = `const api = acquireVsCodeApi();
    for (const node of document.querySelectorAll('[data-name]')) {
      node.addEventListener('click', () => api.postMessage(node.dataset.name));
      node.addEventListener('keydown', (event) => event.key === 'Enter' && api.postMessage(node.dataset.name));
    }`;
  await graphs.show(program, `${path.basename(program)}: graph`, async () => page(drawing(await topologyOf(enginePath(), program, path.dirname(program))), script));
}

/** After a file was saved. */
export async function refreshPanels(file: string): Promise<void> {
  await Promise.all([runs.refresh(file), graphs.refresh(file)]);
}

/** The declaration of a node of the graph. */
async function reveal(file: string, name: string): Promise<void> {
  const document = await vscode.workspace.openTextDocument(file);
  const plain = name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  const found = new RegExp(`^[ \\t]*(?:stream|table|event|connector|pattern)\\s+\`?${plain}\`?(?![\\w\`])`, 'm').exec(document.getText());
  const at = document.positionAt(found ? found.index : 0);
  await vscode.window.showTextDocument(document, { viewColumn: vscode.ViewColumn.One, selection: new vscode.Range(at, at) });
}
