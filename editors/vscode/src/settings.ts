import * as vscode from 'vscode';

import { findExecutable } from './executable';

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

/** Searches on every use, so that a new installation needs no restart of the editor. */
function executableOf(name: 'enginePath' | 'lspServerPath'): string {
  const configured = setting(name) || 'varpulis';
  const found = findExecutable(configured);
  if (!found) throw new Error(`executable not found: ${configured}. Hint: install Varpulis or set varpulis.${name}`);
  return found;
}

export const enginePath = (): string => executableOf('enginePath');
export const languageServerPath = (): string => executableOf(setting('lspServerPath') ? 'lspServerPath' : 'enginePath');
