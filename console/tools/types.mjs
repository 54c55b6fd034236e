// Writes src/api/openapi.d.ts from the server's OpenAPI document: a file, or what the binary in VARPULIS prints.
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import openapiTS, { astToString } from 'openapi-typescript';

const binary =
  process.env.VARPULIS ?? fileURLToPath(new URL('../../build/release/apps/varpulis/varpulis', import.meta.url));

/** It has the routes of a coordinator, too. */
function askBinary() {
  try {
    return execFileSync(binary, ['manual', '--format', 'openapi'], { encoding: 'utf8', maxBuffer: 64 << 20 });
  } catch (cause) {
    throw new Error(`cannot get the OpenAPI document from ${binary}. Hint: build it, or set VARPULIS`, { cause });
  }
}

const file = process.argv[2];
const document = JSON.parse(file ? await readFile(file, 'utf8') : askBinary());
await writeFile(new URL('../src/api/openapi.d.ts', import.meta.url), astToString(await openapiTS(document)));
