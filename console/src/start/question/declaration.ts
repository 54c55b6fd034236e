// The event declaration of a generated program. It converts live input such as "71.5" to the type that the file had.
import { fieldOf, isNameable, type Dataset } from '../data/dataset';
import { isWhole } from '../data/keys';
import { identifier } from './vpl';

const declaredMax = 1000;
const known = new WeakMap<Dataset, string[]>();

/** The top-level fields of all rows, including arrays and objects. */
export function columnNames(data: Dataset): string[] {
  if (!known.has(data)) {
    const names = new Set<string>();
    for (const row of data.rows) for (const name of Object.keys(row)) if (names.size < declaredMax) names.add(name);
    const examined = data.fields.map(({ path }) => path[0]);
    known.set(data, [...new Set([...names, ...examined])].filter(isNameable));
  }
  return known.get(data)!;
}

export function declarationOf(data: Dataset, key: string[]): string {
  const typeOf = (name: string) => {
    const field = fieldOf(data, name);
    if (field?.path.length !== 1 || !field.distinct.length) return 'any';
    // A float would round long identifiers and times.
    const isExact = key.includes(name) || field.isTime || field.distinct.some((text) => text.length > 15);
    return field.type === 'float' && isExact && isWhole(field) ? 'int' : field.type;
  };
  const lines = columnNames(data).map((name) => `${identifier(name)}: ${typeOf(name)}`);
  return lines.length ? [`event ${identifier(data.eventType)}:`, ...lines].join('\n    ') : '';
}
