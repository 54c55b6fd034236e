// Keys: the columns that identify the source of a row. One source has one row per timestamp.
import { textOf } from '@/api/json';
import { fieldOf, type Dataset, type Field } from './dataset';

const spaced = (name: string) => name.replace(/([a-z])([A-Z])/g, '$1 $2').replaceAll('_', ' ');
export const isIdentifier = ({ name }: Field) =>
  /\b(p?id|nr|no|port|index|zip|plz|code|year|jahr)$/i.test(spaced(name));
const isEntity = ({ name }: Field) =>
  /\b(id|ip|sensor|mas?chine|device|gerät|anlage|host|user|card|account|service|station|symbol)$/i.test(spaced(name));
export const isState = ({ name }: Field) => /state|status|zustand|level|result|mode|message|text|line$/i.test(name);
export const isWhole = ({ distinct }: Field) => distinct.every((text) => /^-?\d+$/.test(text));

export const keyFields = (data: Dataset) => data.fields.filter(({ isTime, distinct }) => !isTime && distinct.length);

/** The values of a key as people read them. */
export const keyLabel = (values: unknown[]) => values.map(textOf).join(' / ');

/** The rows of one value of the key. */
export interface Partition {
  values: unknown[];
  rows: number[];
}

/** Equal for keys that a table from a file treats as equal. */
export const keyId = (values: unknown[]) => JSON.stringify(values.map(textOf));

/** Of the rows that pass `keeps` and have a value in each column of the key. */
export function partitionsOf(data: Dataset, key: string[], keeps: (row: number) => boolean = () => true): Partition[] {
  const columns = key.map((name) => fieldOf(data, name)!.values);
  const partitions = new Map<string, Partition>();
  for (const row of data.rows.keys()) {
    const values = columns.map((column) => column[row]);
    if (!keeps(row) || values.includes(undefined)) continue;
    const id = keyId(values);
    if (!partitions.has(id)) partitions.set(id, { values, rows: [] });
    partitions.get(id)!.rows.push(row);
  }
  return [...partitions.values()];
}

/** The rows that have the timestamp of the previous row of their key. */
export const repeatedRows = (data: Dataset, { rows }: Partition): number[] =>
  data.hasTimes ? rows.filter((row, index) => index && data.timestamps[row] === data.timestamps[rows[index - 1]]) : [];

const recurs = (data: Dataset, { type, distinct, missing }: Field) =>
  type !== 'bool' && distinct.length > 1 && distinct.length <= data.rows.length / 2 && missing <= data.rows.length / 10;

/** The columns that could be part of a key, those with the fewest values first. */
const recurringFields = (data: Dataset) =>
  keyFields(data)
    .filter((field) => recurs(data, field))
    .sort((one, other) => one.distinct.length - other.distinct.length);

interface Candidate {
  fields: Field[];
  /** A number for each row's key, or -1 if a value is missing. */
  ids: Int32Array;
  keys: number;
  repeats: number;
}

function codesOf({ values, distinct }: Field): Int32Array {
  const codes = new Map(distinct.map((text, code) => [text, code]));
  return Int32Array.from(values, (value) => (value === undefined ? -1 : codes.get(textOf(value))!));
}

function extended(base: Candidate, field: Field, codes: Int32Array, moments: Int32Array): Candidate {
  const known = new Map<number, number>();
  const latest: number[] = [];
  let repeats = 0;
  const ids = base.ids.map((before, row) => {
    if (before < 0 || codes[row] < 0) return -1;
    const pair = before * field.distinct.length + codes[row];
    const id = known.get(pair) ?? known.size;
    if (id === known.size) known.set(pair, id);
    if (latest[id] === moments[row]) repeats++;
    latest[id] = moments[row];
    return id;
  });
  return { fields: [...base.fields, field], ids, keys: known.size, repeats };
}

type Score = Omit<Candidate, 'ids'>;
const [columnsMax, keyLengthMax] = [8, 4];

/** The sets of likely columns, the empty one first. A set that has no repeats is not extended. */
function search(data: Dataset): Score[] {
  const likely = recurringFields(data).filter((field) => field.type === 'str' || isWhole(field));
  const rank = (field: Field) => (isEntity(field) || isIdentifier(field) ? 0 : isState(field) ? 2 : 1);
  const fields = likely.sort((one, other) => rank(one) - rank(other)).slice(0, columnsMax);
  const codes = fields.map(codesOf);
  let moment = 0;
  const moments = Int32Array.from(data.timestamps, (time, row) =>
    time === data.timestamps[row - 1] ? moment : ++moment,
  );
  const scores: Score[] = [];
  const visit = (candidate: Candidate, next: number) => {
    if (candidate.keys > data.rows.length / 2) return;
    scores.push({ fields: candidate.fields, keys: candidate.keys, repeats: candidate.repeats });
    if (!candidate.repeats || candidate.fields.length === keyLengthMax) return;
    for (let index = next; index < fields.length; index++)
      visit(extended(candidate, fields[index], codes[index], moments), index + 1);
  };
  visit({ fields: [], ids: new Int32Array(moments.length), keys: 1, repeats: moments.length - moment }, 0);
  return scores;
}
const searches = new WeakMap<Dataset, Score[]>();

/** The smallest key without the column `except` under which no timestamp repeats, apart from stray duplicates. */
export function identifyingKey(data: Dataset, except: string): string[] | undefined {
  if (!data.hasTimes) return undefined;
  if (!searches.has(data)) searches.set(data, search(data));
  const scores = searches.get(data)!.filter(({ fields }) => fields.every(({ name }) => name !== except));
  const strayMax = (scores.at(0)?.repeats ?? 0) / 20;
  // A measurement can separate the rows by chance, but it has more values than there are sources.
  const ranked = scores
    .filter(({ repeats }) => repeats <= strayMax)
    .sort((one, other) => one.keys - other.keys || one.fields.length - other.fields.length);
  const best = ranked.find(({ repeats, keys }) => !repeats && keys < 2 * ranked[0].keys) ?? ranked.at(0);
  return best && data.fields.filter((field) => best.fields.includes(field)).map(({ name }) => name);
}

/** The key to start with, which cannot include the column `except`. */
export function likelyKey(data: Dataset, except: string): string[] {
  const fields = recurringFields(data).filter(({ name }) => name !== except);
  const isLabel = (field: Field) => field.type === 'str' && !isState(field) && field.distinct.length <= 20;
  const single = fields.find(isEntity) ?? fields.find(isLabel);
  const key = single ? [single.name] : [];
  // In a log, two events of one user can fall into the same second.
  const repeats = partitionsOf(data, key).flatMap((partition) => repeatedRows(data, partition)).length;
  return (repeats >= data.rows.length / 10 && identifyingKey(data, except)) || key;
}
