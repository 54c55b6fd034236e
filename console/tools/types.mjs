// Writes src/api/openapi.d.ts from the server's OpenAPI document: a file, or what the binary in VARPULIS answers.
import { spawn } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import openapiTS, { astToString } from 'openapi-typescript';

const binary = process.env.VARPULIS ?? fileURLToPath(new URL('../../build/dev/varpulis', import.meta.url));

async function askBinary() {
  const server = spawn(binary, ['server', '--port', '0'], { env: { PATH: process.env.PATH } });
  try {
    const address = await new Promise((resolve, reject) => {
      let said = '';
      const hear = (bytes) => {
        said += bytes;
        const found = /serves at (http:\S+)\s/.exec(said);
        if (found) resolve(found[1]);
      };
      server.stdout.on('data', hear);
      server.stderr.on('data', hear);
      server.on('error', () => reject(new Error(`cannot start ${binary}: build it, or name another in VARPULIS`)));
      server.on('exit', () => reject(new Error(`${binary} server has ended: ${said}`)));
    });
    return await (await fetch(`${address}/api/v1/openapi.json`)).text();
  } finally {
    server.kill();
  }
}

const file = process.argv[2];
const document = JSON.parse(file ? await readFile(file, 'utf8') : await askBinary());
await writeFile(new URL('../src/api/openapi.d.ts', import.meta.url), astToString(await openapiTS(document)));
