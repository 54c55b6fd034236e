// A threshold for each key, from a second file.
import type { TableFile } from '@/rules/files/table-files';
import { fieldOf, numbersOf, type Dataset, type Field } from '../data/dataset';
import { keyId, partitionsOf } from '../data/keys';

export interface LimitTable {
  file: TableFile;
  data: Dataset;
  /** The table's column for each column of the rule's key. */
  key: string[];
  column: string;
}

const simplified = (name: string) => name.toLowerCase().replace(/[^\p{L}\d]/gu, '');
const soundsLikeLimit = ({ name }: Field) => /limit|threshold|grenz|schwell|(\b|_)(max|min)/i.test(name);

/** For each column of the key, the table's column of the same name, or else the one that shares most of its values. */
export function matchingKey(table: Dataset, data: Dataset, key: string[]): string[] {
  const named = key.map((name) => table.fields.find((field) => simplified(field.name) === simplified(name)));
  const taken = new Set(named);
  return key.map((name, index) => {
    if (named[index]) return named[index].name;
    const values = new Set(fieldOf(data, name)!.distinct);
    const shared = ({ distinct }: Field) => distinct.filter((text) => values.has(text)).length;
    const free = table.fields.filter((field) => !taken.has(field));
    const [best = table.fields[0]] = free.sort((one, other) => shared(other) - shared(one));
    taken.add(best);
    return best.name;
  });
}

export const limitFields = (table: Dataset, key: string[]) =>
  table.fields.filter((field) => !key.includes(field.name) && field.type === 'float' && numbersOf(field).length);

/** The most likely column of limits. It is a text column if one of its cells is not a number. */
export function likelyLimit(table: Dataset, key: string[]): Field | undefined {
  const numeric = limitFields(table, key);
  const hasNumbers = ({ name, distinct }: Field) => !key.includes(name) && distinct.some(isNumber);
  const mixed = table.fields.filter(hasNumbers);
  return numeric.find(soundsLikeLimit) ?? mixed.find(soundsLikeLimit) ?? numeric.at(-1) ?? mixed.at(-1);
}

export const isNumber = (text: string) => /^-?\d+([.,]\d+)?$/.test(text);

/** By keyId(). As on the server, the first row of a key counts. */
export function limitsOf({ data, key, column }: LimitTable): Map<string, number | undefined> {
  const limits = fieldOf(data, column)!.values as (number | undefined)[];
  return new Map(partitionsOf(data, key).map(({ values, rows }) => [keyId(values), limits[rows[0]]]));
}
