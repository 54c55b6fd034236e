import assert from 'node:assert/strict';
import { chmodSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';

import { findExecutable, type Host, localHost } from '../src/executable';
import { folderWith } from './varpulis';

type System = Omit<Host, 'isExecutable'>;
const windows: System = { platform: 'win32', home: 'C:\\Users\\Zoë B', environment: { Path: 'C:\\Windows;"D:\\My Tools\\";', ProgramData: 'C:\\ProgramData' } };
const macos: System = { platform: 'darwin', home: '/Users/zoe', environment: { PATH: '/usr/bin:/bin' } };
const linux: System = { platform: 'linux', home: '/home/zoe', environment: { PATH: '/opt/tools' } };

const find = (system: System, name: string, ...files: string[]) => findExecutable(name, { ...system, isExecutable: (file) => files.includes(file) });

/** Each file is preferred to all later ones. */
function assertOrder(system: System, files: string[]): void {
  for (let i = 0; i <= files.length; i++) assert.equal(find(system, 'varpulis', ...files.slice(i)), files[i]);
}

test('Windows: the PATH, then Scoop', () => {
  const directories = ['D:\\My Tools', 'C:\\Users\\Zoë B\\scoop\\shims', 'C:\\ProgramData\\scoop\\shims', 'C:\\Users\\Zoë B\\.local\\bin'];
  assertOrder(windows, directories.map((directory) => `${directory}\\varpulis.exe`));
  assertOrder({ ...windows, environment: { SCOOP: 'E:\\own', SCOOP_GLOBAL: '\\\\nas\\all' } }, ['E:\\own\\shims\\varpulis.exe', '\\\\nas\\all\\shims\\varpulis.exe']);
});

test("Windows: .exe is optional, and Scoop's shell scripts are ignored", () => {
  const file = 'D:\\My Tools\\varpulis.exe';
  for (const name of ['varpulis.exe', 'D:\\My Tools\\varpulis', file, `"${file}"`]) assert.equal(find(windows, name, file), file);
  assert.equal(find(windows, 'varpulis', 'D:\\My Tools\\varpulis', 'D:\\My Tools\\varpulis.cmd'), undefined);
});

test('macOS: the PATH, then Homebrew for ARM and for x86-64', () => {
  assertOrder(macos, ['/bin/varpulis', '/Users/zoe/.local/bin/varpulis', '/opt/homebrew/bin/varpulis', '/usr/local/bin/varpulis']);
  assertOrder({ ...macos, environment: { HOMEBREW_PREFIX: '/brew' } }, ['/brew/bin/varpulis', '/opt/homebrew/bin/varpulis']);
});

test('Linux: the PATH, then the user, Homebrew and the system', () => {
  const directories = ['/opt/tools', '/home/zoe/.local/bin', '/home/linuxbrew/.linuxbrew/bin', '/home/zoe/.linuxbrew/bin', '/usr/local/bin', '/usr/bin'];
  assertOrder(linux, directories.map((directory) => `${directory}/varpulis`));
});

test('a configured path is kept even if it is missing, and ~ is expanded', () => {
  for (const name of ['/missing/varpulis', './varpulis']) assert.equal(find(linux, name, '/usr/bin/varpulis'), name);
  assert.equal(find(macos, '~/bin/varpulis'), '/Users/zoe/bin/varpulis');
  assert.equal(find(windows, '~\\varpulis.exe'), 'C:\\Users\\Zoë B\\varpulis.exe');
});

test('relative PATH entries do not shadow an installation', () => {
  assert.equal(find({ ...linux, environment: { PATH: ':.:bin' } }, 'varpulis', 'varpulis', 'bin/varpulis', '/usr/bin/varpulis'), '/usr/bin/varpulis');
});

test('directories and files without execute permission are ignored', { skip: process.platform === 'win32' }, (context) => {
  const [directory, plain, executable] = [folderWith(context, {}), folderWith(context, { varpulis: '' }), folderWith(context, { varpulis: '' })];
  mkdirSync(path.join(directory, 'varpulis'));
  chmodSync(path.join(executable, 'varpulis'), 0o755);
  assert.equal(findExecutable('varpulis', { ...localHost, environment: { PATH: `${directory}:${plain}:${executable}` } }), path.join(executable, 'varpulis'));
});
