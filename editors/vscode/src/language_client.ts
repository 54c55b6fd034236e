// `varpulis lsp` for open files; without it they are checked when they are saved.
import * as vscode from 'vscode';
import { LanguageClient, type ServerOptions, TransportKind } from 'vscode-languageclient/node';

import { runProgram } from './program';
import { enginePath, languageServerPath, setting } from './settings';

/** Commands above streams, whose answers the extension shows in its own way. */
export type LensCommands = Record<string, (program: vscode.Uri, stream: string, events: string) => Promise<unknown>>;

export class Language implements vscode.Disposable {
  private client: LanguageClient | undefined;
  private readonly findings = vscode.languages.createDiagnosticCollection('varpulis');

  constructor(private readonly lenses: LensCommands) {}

  /** By the settings as they are now. */
  async restart(): Promise<void> {
    await this.client?.stop();
    this.client = undefined;
    this.findings.clear();
    if (!setting('enableLsp')) {
      await Promise.all(vscode.workspace.textDocuments.map((document) => this.check(document)));
      return;
    }
    const server: ServerOptions = { command: languageServerPath(), args: ['lsp'], transport: TransportKind.stdio };
    this.client = new LanguageClient('varpulis', 'Varpulis', server, {
      documentSelector: [{ language: 'varpulis' }],
      middleware: {
        executeCommand: async (command, words, next) => {
          const own = this.lenses[command];
          if (!own) return next(command, words) as unknown;
          const [program, stream, events] = words as [string, string, string];
          return own(vscode.Uri.parse(program), stream, events);
        },
      },
    });
    await this.client.start();
  }

  /** Where no language server does it. */
  async check(document: vscode.TextDocument): Promise<void> {
    if (this.client || document.languageId !== 'varpulis' || document.uri.scheme !== 'file') return;
    const answer = await runProgram(enginePath(), ['check', '--format', 'json', document.uri.fsPath]);
    if (answer.code < 0) return void vscode.window.showErrorMessage(answer.errors);
    interface Finding { code: string; severity: string; message: string; help: string; file: string; line: number; column: number; end_line: number; end_column: number }
    const found = (JSON.parse(answer.output) as Finding[]).map((each) => {
      const range = new vscode.Range(each.line - 1, each.column - 1, each.end_line - 1, each.end_column - 1);
      const severity = each.severity === 'error' ? vscode.DiagnosticSeverity.Error : vscode.DiagnosticSeverity.Warning;
      const finding = new vscode.Diagnostic(range, each.help ? `${each.message}\n\nHint: ${each.help}` : each.message, severity);
      finding.code = each.code;
      finding.source = 'varpulis';
      return finding;
    });
    this.findings.set(document.uri, found);
  }

  dispose(): void {
    this.findings.dispose();
    void this.client?.stop();
  }
}
