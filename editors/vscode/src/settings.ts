import * as vscode from 'vscode';

/** Settings of the extension, as package.json describes them. */
export interface Settings {
  enginePath: string;
  enableLsp: boolean;
  lspServerPath: string;
  engineHost: string;
  enginePort: number;
  metricsPort: number;
  autoStart: boolean;
  liveReload: boolean;
  showInlineMetrics: boolean;
}

export function setting<Name extends keyof Settings>(name: Name): Settings[Name] {
  const value = vscode.workspace.getConfiguration('varpulis').get<Settings[Name]>(name);
  if (value === undefined) throw new Error(`package.json does not declare varpulis.${name}`);
  return value;
}

export const enginePath = (): string => setting('enginePath') || 'varpulis';
