// Writes the licences of the libraries that the console may contain into one file: they ask to go along.
// usage: node notices.mjs FILE
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

const root = new URL('../', import.meta.url);
const lock = JSON.parse(readFileSync(new URL('package-lock.json', root), 'utf8'));
const isNotice = /^(licen[cs]e|notice|thirdpartynotices|copyrightnotice)(\.(md|txt))?$/i;

let text = '';
for (const [path, { version, license, dev, devOptional, optional }] of Object.entries(lock.packages)) {
  if (path === '' || dev || devOptional || optional) continue;
  const folder = new URL(`${path}/`, root);
  const name = path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length);
  const notices = readdirSync(folder).filter((file) => isNotice.test(file));
  if (notices.length === 0 && !license) throw new Error(`${name} declares no license and cannot be bundled`);
  text += `\n======== Contained in the console: ${name} ${version} (${license})\n\n`;
  for (const file of notices.sort()) text += `${readFileSync(new URL(file, folder), 'utf8')}\n`;
}
writeFileSync(process.argv[2], text);
