// Every language says everything, with the same values in it.
import { readdirSync, readFileSync, existsSync } from 'node:fs';
import { expect, test } from '@playwright/test';

const source = new URL('../src/', import.meta.url);
const subjects = readdirSync(source).filter((name) => existsSync(new URL(`${name}/texts`, source)));

/** By key, the names of the values in its text. */
function valuesOf(tree: object, prefix: string): Record<string, string[]> {
  const entries = Object.entries(tree).flatMap(([name, text]) =>
    typeof text === 'string'
      ? [[`${prefix}.${name}`, [...new Set(text.match(/\{\w+\}/g))].filter((value) => value !== '{count}').sort()]]
      : Object.entries(valuesOf(text, `${prefix}.${name}`)),
  );
  return Object.fromEntries(entries);
}

const textsOf = (subject: string, language: string) =>
  valuesOf(JSON.parse(readFileSync(new URL(`${subject}/texts/${language}.json`, source), 'utf8')), subject);

test('English and German have the same keys and values', () => {
  expect(subjects).toContain('frame');
  for (const subject of subjects) expect.soft(textsOf(subject, 'de'), subject).toEqual(textsOf(subject, 'en'));
});

function* sourceFiles(folder: URL): Generator<URL> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.isDirectory()) yield* sourceFiles(new URL(`${entry.name}/`, folder));
    else if (/\.(ts|vue)$/.test(entry.name)) yield new URL(entry.name, folder);
  }
}

test('the keys that pages name have texts, and no page makes markup of a text', () => {
  const known = Object.assign({}, ...subjects.map((subject) => textsOf(subject, 'en')));
  for (const file of sourceFiles(source)) {
    const code = readFileSync(file, 'utf8');
    const missing = [...code.matchAll(/\bt\(\s*'([\w.-]+)'\s*[,)]/g)]
      .map(([, key]) => key)
      .filter((key) => !(key in known));
    expect.soft(missing, file.pathname).toEqual([]);
    expect.soft(code.match(/v-html=|\.(inner|outer)HTML|insertAdjacentHTML/g), file.pathname).toBeNull();
  }
});
