// Each part becomes one file without further packages: the extension, and its tests.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { build } from 'esbuild';

rmSync('out', { recursive: true, force: true });
mkdirSync('../../build', { recursive: true }); // for the package
// The extension runs on the Node.js inside the editor, which is 20 in VS Code 1.91.
const shared = { bundle: true, platform: 'node', target: 'node20', format: 'cjs', external: ['vscode'], logLevel: 'warning' };
const { metafile } = await build({ ...shared, entryPoints: ['src/extension.ts'], outfile: 'out/extension.js', minify: true, metafile: true });

// The licences of the packages in it.
const packages = new Set(Object.keys(metafile.inputs).flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []));
const licences = [...packages].sort().map((folder) => {
  const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'));
  const file = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each));
  if (!file) throw new Error(`${name} has no licence`);
  return `${name} ${version}\n\n${readFileSync(`${folder}/${file}`, 'utf8').trim()}\n`;
});
writeFileSync('out/licences.txt', licences.join(`\n${'-'.repeat(80)}\n`));

// Tests read files of packages, and start the extension as it is shipped.
const tests = readdirSync('test').filter((name) => name.endsWith('.test.ts'));
await build({ ...shared, entryPoints: tests.map((name) => `test/${name}`), outdir: 'out/test', external: ['vscode', 'vscode-oniguruma', '@types/vscode', '../extension.js'] });
