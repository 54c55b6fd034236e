// Texts for people: `src/<subject>/texts/<language>.json`, where `{"a": {"b": ...}}` has the key `<subject>.a.b`.
import { shallowReactive } from 'vue';
import { formatNumber } from './numbers';
import { preferences, type Language } from './preferences';

interface Tree {
  [name: string]: string | Tree;
}

const files = import.meta.glob<Tree>('/src/*/texts/*.json', { import: 'default' });
const titles = import.meta.glob<Tree>('/src/*/texts/*.json', { import: 'default', query: '?titles', eager: true });

/** By `<language>.<key>`. */
const texts = shallowReactive(new Map<string, string>());
const subjectsInUse = new Set<string>();
/** Even a cached import takes a moment, in which a change of the query would cancel the navigation that awaits it. */
const loaded = new Set<string>();

function add(prefix: string, tree: Tree): void {
  for (const [name, value] of Object.entries(tree)) {
    if (typeof value === 'string') texts.set(`${prefix}.${name}`, value);
    else add(`${prefix}.${name}`, value);
  }
}

for (const [file, tree] of Object.entries(titles)) add(file.replace(/^\/src\/(.+)\/texts\/(\w+).*/, '$2.$1'), tree);

async function load(subject: string, language: Language): Promise<void> {
  const prefix = `${language}.${subject}`;
  if (loaded.has(prefix)) return;
  add(prefix, (await files[`/src/${subject}/texts/${language}.json`]?.()) ?? {});
  loaded.add(prefix);
}

export async function loadTexts(...subjects: string[]): Promise<void> {
  for (const subject of subjects) subjectsInUse.add(subject);
  await Promise.all(subjects.map((subject) => load(subject, preferences.language)));
}

export async function chooseLanguage(language: Language): Promise<void> {
  await Promise.all([...subjectsInUse].map((subject) => load(subject, language)));
  preferences.language = language;
}

export const hasText = (key: string): boolean => texts.has(`${preferences.language}.${key}`);

/**
 * The text of a key, with `{name}` replaced by the value of that name. Of `"one | many"` the value `count` chooses.
 * A key without a text is an error in the browser's log, which fails the tests.
 */
export function t(key: string, values: Record<string, string | number | null | undefined> = {}): string {
  let text = texts.get(`${preferences.language}.${key}`);
  if (text === undefined) {
    console.error(`missing translation for ${key}`);
    return key;
  }
  if (typeof values.count === 'number') text = text.split(' | ').at(values.count === 1 ? 0 : -1)!;
  return text.replace(/\{(\w+)\}/g, (whole, name: string) => {
    const value = values[name];
    if (typeof value === 'number') return formatNumber(value);
    return name in values ? (value ?? '') : whole;
  });
}
