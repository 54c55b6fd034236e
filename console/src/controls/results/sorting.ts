import { textOf } from '../../api/json';
import { digitsOf, type Result, type ResultColumn } from './columns';

const collator = new Intl.Collator(undefined, { numeric: true });

function sortKey(value: unknown, isTime: boolean): number | bigint | string | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value === 'number') return value;
  if (typeof value === 'string') return isTime ? Date.parse(value) : value;
  const digits = digitsOf(value);
  return digits ? BigInt(digits) : textOf(value);
}

/** Numbers precede texts. Rows without a value are last in both directions, and equal rows keep their order. */
export function sortedRows(rows: readonly Result[], column: ResultColumn, isDescending: boolean): Result[] {
  const keys = rows.map((row) => sortKey(column.value(row), column.kind === 'time'));
  const numbers: number[] = [];
  const texts: number[] = [];
  const absent: number[] = [];
  keys.forEach((key, index) => (key === undefined ? absent : typeof key === 'string' ? texts : numbers).push(index));

  // Collation is slow, so each distinct text is ranked once.
  const distinct = [...new Set(texts.map((index) => keys[index] as string))].sort(collator.compare);
  const ranks = new Map(distinct.map((text, rank) => [text, rank]));
  for (const index of texts) keys[index] = ranks.get(keys[index] as string);

  const sign = isDescending ? -1 : 1;
  const byKey = (a: number, b: number) => (keys[a]! < keys[b]! ? -sign : keys[a]! > keys[b]! ? sign : 0);
  const parts = [numbers.sort(byKey), texts.sort(byKey)];
  return (isDescending ? parts.reverse() : parts)
    .concat([absent])
    .flat()
    .map((index) => rows[index]);
}
