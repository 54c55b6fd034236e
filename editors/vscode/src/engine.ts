// An engine that runs programs: `varpulis server`, started here or elsewhere.
import { type ChildProcess, spawn } from 'node:child_process';
import * as vscode from 'vscode';

import { type Address, Connection, sendEvents, urlOf } from './connection';
import { eventsIn } from './event_text';
import { LiveData, type Part } from './live_data';
import { runProgram } from './program';
import { enginePath, setting } from './settings';

const keySecret = 'varpulis.key';
const startMs = 10_000;
const here = new Set(['localhost', '127.0.0.1', '::1']);

export class Engine implements vscode.Disposable {
  readonly data = new LiveData();
  private readonly changed = new vscode.EventEmitter<Part>();
  readonly onChange = this.changed.event;
  private readonly log = vscode.window.createOutputChannel('Varpulis Engine');
  private readonly running = new Set<string>(); // files that were run on it
  private process: ChildProcess | undefined;
  private readonly connection = new Connection(
    () => this.address(),
    (message) => {
      const part = this.data.take(message);
      if (part) this.changed.fire(part);
    },
    (isOpen) => {
      void vscode.commands.executeCommand('setContext', 'varpulis.connected', isOpen);
      if (isOpen) return;
      this.data.clear();
      this.changed.fire('streams');
      this.changed.fire('metrics');
    },
  );

  constructor(private readonly secrets: vscode.SecretStorage) {}

  async address(): Promise<Address> {
    const key = (await this.secrets.get(keySecret)) ?? process.env['VARPULIS_API_KEY'];
    return { host: setting('engineHost'), port: setting('enginePort'), key };
  }

  /** Shows what it does, as soon as it answers. */
  watch(): void {
    this.connection.open();
  }

  async setKey(): Promise<void> {
    const key = await vscode.window.showInputBox({ title: 'Engine API key (x-api-key)', password: true, prompt: 'Stored in VS Code secret storage. Leave empty to remove the key' });
    if (key === undefined) return;
    if (key === '') await this.secrets.delete(keySecret);
    else await this.secrets.store(keySecret, key);
    this.connection.close();
    this.connection.open();
  }

  async start(): Promise<void> {
    const { host, port, key } = await this.address();
    if (!here.has(host)) throw new Error(`cannot start an engine on remote host ${host}. Hint: set varpulis.engineHost to localhost`);
    if (this.process) throw new Error('the engine is already running');
    const metrics = setting('metricsPort');
    const words = ['server', '--bind', host === '::1' ? host : '127.0.0.1', '--port', String(port), ...(metrics > 0 ? ['--metrics', '--metrics-port', String(metrics)] : [])];
    const folder = vscode.workspace.workspaceFolders?.[0]?.uri.fsPath;
    this.log.appendLine(`${enginePath()} ${words.join(' ')}`);
    const engine = spawn(enginePath(), words, { cwd: folder, env: { ...process.env, ...(key ? { VARPULIS_API_KEY: key } : {}) }, stdio: ['ignore', 'pipe', 'pipe'] });
    this.process = engine;
    let said = '';
    let limit: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve, reject) => {
      limit = setTimeout(() => reject(new Error(`the engine did not start within ${startMs / 1000} s`)), startMs);
      const hear = (part: Buffer) => {
        this.log.append(String(part));
        said = (said + String(part)).slice(-2000);
        // The engine prints its URL once it listens.
        if (said.includes(`://${host === '::1' ? '[::1]' : '127.0.0.1'}:${port}`)) resolve();
      };
      engine.stdout.on('data', hear);
      engine.stderr.on('data', hear);
      engine.on('error', (error) => {
        if (engine.pid === undefined) this.process = undefined; // no exit event follows
        reject(new Error(`${engine.spawnfile} could not be started: ${error.message}`));
      });
      engine.on('exit', (code) => {
        this.process = undefined;
        this.log.appendLine(`The engine exited (${code ?? 'killed'}).`);
        reject(new Error(said.trim() || `the engine exited (${code ?? 'killed'})`));
      });
    }).finally(() => clearTimeout(limit));
    this.watch();
  }

  /** The one that was started here; it saves what it knows and leaves. */
  async stop(): Promise<void> {
    const engine = this.process;
    if (!engine) throw new Error('no engine started by this window is running');
    const ended = new Promise((resolve) => engine.once('exit', resolve));
    engine.kill();
    await ended;
  }

  /** Deploys a file, or its next version, as `varpulis deploy` does. */
  async run(file: string): Promise<string> {
    const address = await this.address();
    const answer = await runProgram(enginePath(), ['deploy', file, '--server', urlOf(address)], { variables: address.key ? { VARPULIS_API_KEY: address.key } : {} });
    if (answer.code !== 0) throw new Error(answer.errors.trim());
    this.running.add(file);
    this.watch();
    return answer.output.trim().split('\n')[0] ?? '';
  }

  /** The version that was saved takes over, if there is one and it has no errors. */
  async reload(file: string): Promise<void> {
    if (!this.running.has(file) || !setting('liveReload')) return;
    const said = await this.run(file).catch((error: Error) => `Reload failed; the previous version is still running: ${error.message.split('\n', 1)[0]}`);
    vscode.window.setStatusBarMessage(said, 5000);
  }

  async send(text: string): Promise<string> {
    const events = eventsIn(text);
    if (events.length === 0) throw new Error('the input contains no events');
    return sendEvents(await this.address(), events);
  }

  dispose(): void {
    this.connection.close();
    this.process?.kill();
    this.changed.dispose();
    this.log.dispose();
  }
}
