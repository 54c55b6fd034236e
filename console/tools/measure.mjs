// npm run measure [-- --minutes N]: size and speed of the console; with --minutes, its memory over so long instead.
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const [option, minutes, ...rest] = process.argv.slice(2);
if (option !== undefined && (option !== '--minutes' || !/^[1-9]\d*$/.test(minutes ?? '') || rest.length > 0)) {
  console.error('usage: npm run measure [-- --minutes N], where N is 1 or more');
  process.exit(2);
}
const runner = createRequire(import.meta.url).resolve('@playwright/test/cli');
const config = fileURLToPath(new URL('../measure/playwright.config.ts', import.meta.url));
const words = [runner, 'test', '--config', config, minutes ? 'memory.spec' : 'speed.spec'];
process.exit(
  spawnSync(process.execPath, words, { stdio: 'inherit', env: { ...process.env, MINUTES: minutes } }).status ?? 1,
);
