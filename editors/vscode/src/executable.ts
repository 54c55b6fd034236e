// Locates the executable. An editor that was started from the desktop, or before the installation, often lacks its directory on the PATH.
import { accessSync, constants, statSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';

export interface Host {
  platform: NodeJS.Platform;
  home: string;
  environment: NodeJS.ProcessEnv;
  isExecutable(file: string): boolean;
}

export const localHost: Host = {
  platform: process.platform,
  home: homedir(),
  environment: process.env,
  isExecutable(file) {
    try {
      accessSync(file, constants.X_OK);
      return statSync(file).isFile();
    } catch {
      return false;
    }
  },
};

const below = (root: string | undefined, directory: string) => (root ? [`${root}/${directory}`] : []);

function windowsDirectories({ environment, home }: Host): string[] {
  const variable = (name: string) => Object.entries(environment).find(([key]) => key.toUpperCase() === name)?.[1];
  return [
    ...(variable('PATH') ?? '').replaceAll('"', '').split(';'),
    ...below(variable('SCOOP'), 'shims'),
    ...below(home, 'scoop/shims'),
    ...below(variable('SCOOP_GLOBAL'), 'shims'),
    ...below(variable('PROGRAMDATA'), 'scoop/shims'),
    ...below(home, '.local/bin'),
  ];
}

function unixDirectories({ environment, home, platform }: Host): string[] {
  return [
    ...(environment['PATH'] ?? '').split(':'),
    ...below(home, '.local/bin'),
    ...below(environment['HOMEBREW_PREFIX'], 'bin'),
    ...(platform === 'darwin' ? ['/opt/homebrew/bin'] : ['/home/linuxbrew/.linuxbrew/bin', ...below(home, '.linuxbrew/bin')]),
    '/usr/local/bin',
    '/usr/bin',
  ];
}

/** Resolves a setting: a name is searched for, and a path is never replaced by another installation. Undefined if a name is not found. */
export function findExecutable(configured: string, host: Host = localHost): string | undefined {
  const isWindows = host.platform === 'win32';
  const paths = isWindows ? path.win32 : path.posix;
  // Explorer's "Copy as path" adds quotes.
  const name = configured.replace(/^"(.*)"$/, '$1').replace(/^~(?=[\\/])/, () => host.home);
  const file = isWindows && !/\.exe$/i.test(name) ? `${name}.exe` : name;
  if (paths.basename(name) !== name) return host.isExecutable(file) ? file : name;
  return (isWindows ? windowsDirectories(host) : unixDirectories(host))
    .filter((directory) => paths.isAbsolute(directory)) // a relative entry would run a file from the workspace
    .map((directory) => paths.join(directory, file))
    .find((candidate) => host.isExecutable(candidate));
}
