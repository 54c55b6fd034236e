// The colours of a program, by the libraries that VS Code has for that.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { createOnigScanner, createOnigString, loadWASM } from 'vscode-oniguruma';
import { INITIAL, parseRawGrammar, Registry } from 'vscode-textmate';

const folder = path.resolve(__dirname, '../..');
const files: Record<string, string> = { 'source.varpulis': 'varpulis', 'source.varpulis-scenario': 'scenario' };

/** What stands in the text, and the innermost scope of it. */
async function scopes(scope: string, text: string): Promise<Map<string, string>> {
  const registry = new Registry({
    onigLib: loadWASM(readFileSync(require.resolve('vscode-oniguruma/release/onig.wasm'))).then(() => ({ createOnigScanner, createOnigString })).catch(() => ({ createOnigScanner, createOnigString })),
    loadGrammar: async (name) => {
      const file = path.join(folder, 'syntaxes', `${files[name]}.tmLanguage.json`);
      return parseRawGrammar(readFileSync(file, 'utf8'), file);
    },
  });
  const grammar = await registry.loadGrammar(scope);
  assert.ok(grammar);
  const found = new Map<string, string>();
  let state = INITIAL;
  for (const line of text.split('\n')) {
    const { tokens, ruleStack } = grammar.tokenizeLine(line, state);
    for (const token of tokens) found.set(line.slice(token.startIndex, token.endIndex).trim(), token.scopes.at(-1) ?? '');
    state = ruleStack;
  }
  return found;
}

test('a program has its colours', async () => {
  const found = await scopes('source.varpulis', `# a comment
event Reading:
    type: str
    celsius: float
connector Plant = mqtt(url: "mqtt://host")
stream Hot = Reading as hot
    -> all Reading as warmer where temperature > hot.celsius and not quiet
    .within(10m)
    .emit(text: f"is {hot.celsius} now", when: @2024-02-29)
fn twice(x: int) -> int:
    return x * 2`);
  for (const [text, scope] of Object.entries({
    '# a comment': 'comment.line', event: 'keyword.declaration', Reading: 'entity.name.type', type: 'variable.parameter', str: 'support.type', mqtt: 'support.type.connector', url: 'variable.parameter',
    'mqtt://host': 'string.quoted', stream: 'keyword.declaration', Hot: 'entity.name.type.stream', '->': 'keyword.operator.arrow', all: 'keyword.other', where: 'keyword.other', and: 'keyword.operator.word',
    within: 'support.function.operator', '10m': 'constant.numeric.duration', emit: 'support.function.operator', celsius: 'variable.other.property', 'is': 'string.interpolated', '@2024-02-29': 'constant.other.timestamp',
    twice: 'entity.name.function', return: 'keyword.control', '2': 'constant.numeric',
  })) {
    assert.ok(found.get(text)?.startsWith(scope), `${text}: ${found.get(text)} instead of ${scope}`);
  }
});

test('a raw string has no escapes, and calendar units are durations', async () => {
  const found = await scopes('source.varpulis', 'stream S = T .where(dir == r"c:\\temp\\") .window(3mo, offset: 1w)');
  assert.ok(found.get('r"c:\\temp\\"')?.startsWith('string.quoted.raw'));
  assert.ok(found.get('3mo')?.startsWith('constant.numeric.duration'));
  assert.ok(found.get('1w')?.startsWith('constant.numeric.duration'));
});

test('a scenario holds a program', async () => {
  const found = await scopes('source.varpulis-scenario', '# title\n--- program\nstream Hot = Reading\n--- input\n@0s  Reading {celsius: 93}');
  assert.ok(found.get('stream')?.startsWith('keyword.declaration'));
  assert.ok(found.get('input')?.startsWith('markup.heading'));
  assert.ok(found.get('@0s')?.startsWith('constant.other.timestamp'));
});
