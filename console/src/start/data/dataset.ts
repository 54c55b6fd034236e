// The events of one type, by column.
import { textOf } from '@/api/json';
import type { Answer } from '@/api/types';

export type Inference = Answer<'post', '/api/v1/sandbox/infer'>;
export type FieldType = 'float' | 'str' | 'bool';
type Fields = Record<string, unknown>;

export interface Field {
  /** Unique; a nested field has dots. */
  name: string;
  path: string[];
  type: FieldType;
  isTime: boolean;
  /** One per row, undefined where the row has no value of this type. */
  values: unknown[];
  missing: number;
  /** The distinct values as text, the most frequent first. */
  distinct: string[];
}

export interface Dataset {
  eventType: string;
  hasTimes: boolean;
  /** Ascending milliseconds. Without times, row numbers from 1. */
  times: number[];
  /** As the server wrote them, with their full precision. */
  timestamps: string[];
  rows: Fields[];
  fields: Field[];
}

export function byFrequency(texts: string[]): [text: string, count: number][] {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts].sort((one, other) => other[1] - one[1]);
}

// parseJson() keeps integers beyond 53 bits in objects without a prototype.
const isLargeInteger = (value: unknown) => typeof value === 'object' && value !== null && !(value instanceof Object);
const isNested = (value: unknown): value is Fields => value instanceof Object && !Array.isArray(value);
const typeOf = (value: unknown): FieldType =>
  typeof value === 'number' || isLargeInteger(value) ? 'float' : typeof value === 'boolean' ? 'bool' : 'str';

function converted(value: unknown, type: FieldType | undefined): unknown {
  if (!type || value === null || typeOf(value) === type) return value;
  if (type === 'str') return textOf(value);
  return typeof value === 'string' && value.trim() && Number.isFinite(Number(value)) ? Number(value) : null;
}

export const isNameable = (name: string) => name !== '' && !/[\r\n]/.test(name);

/** Objects whose keys are data would otherwise give a field for each row. */
export const fieldsMax = 200;

function columnsOf(rows: Fields[]) {
  const columns = new Map<string, { path: string[]; values: unknown[] }>();
  const add = (fields: Fields, parents: string[], row: number) => {
    for (const [key, value] of Object.entries(fields)) {
      if (!isNameable(key) || Array.isArray(value)) continue; // VPL cannot name or compare it
      const path = [...parents, key];
      const name = path.join('.');
      if (isNested(value)) add(value, path, row);
      else if (columns.has(name) || columns.size < fieldsMax) {
        if (!columns.has(name)) columns.set(name, { path, values: new Array(rows.length).fill(undefined) });
        columns.get(name)!.values[row] = value ?? undefined;
      }
    }
  };
  rows.forEach((fields, row) => add(fields, [], row));
  return columns;
}

/** `types` holds the user's corrections; `timeField` may name a date and a time, separated by a comma. */
export function datasetOf(
  read: Inference,
  eventType: string,
  timeField: string,
  types: Map<string, FieldType>,
): Dataset {
  const events = read.events.filter(({ event_type }) => event_type === eventType);
  const corrected = (fields: Fields) =>
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, converted(value, types.get(name))]));
  const rows = events.map(({ fields }) => (types.size ? corrected(fields as Fields) : (fields as Fields)));
  const timeNames = timeField ? [timeField, ...timeField.split(',')] : ['timestamp', '@timestamp', '_timestamp'];
  const fields = [...columnsOf(rows)].map(([name, { path, values: all }]): Field => {
    const usual = byFrequency(all.filter((value) => value !== undefined).map(typeOf))[0]?.[0] as FieldType | undefined;
    const type = types.get(name) ?? usual ?? 'str';
    const values = all.map((value) => (type === 'str' || typeOf(value) === type ? value : undefined));
    const present = values.filter((value) => value !== undefined);
    const distinct = byFrequency(present.map(textOf)).map(([text]) => text);
    const isTime = read.has_times && timeNames.includes(name);
    return { name, path, type, isTime, values, missing: rows.length - present.length, distinct };
  });
  const times = events.map(({ timestamp }, row) => (read.has_times ? Date.parse(timestamp) : row + 1));
  const timestamps = events.map(({ timestamp }) => timestamp);
  return { eventType, hasTimes: read.has_times, times, timestamps, rows, fields };
}

export const fieldOf = (data: Dataset, name: string) => data.fields.find((field) => field.name === name);
export const numbersOf = (field: Field) => field.values.filter((value) => typeof value === 'number');
export const largest = (numbers: number[]) => numbers.reduce((most, each) => Math.max(most, each), -Infinity);
export const smallest = (numbers: number[]) => numbers.reduce((least, each) => Math.min(least, each), Infinity);

/** JSON Lines with the given fields, for as many rows as a sandbox request holds beside `otherBytes`. */
export function sampleOf(data: Dataset, fields: Field[], otherBytes = 0): { events: string; format: 'jsonl' } {
  const encoder = new TextEncoder();
  const names = fields.map(({ path }) => path[0]);
  let events = '';
  let bytes = otherBytes;
  for (let begin = 0; begin < data.rows.length; begin += 100) {
    const lines = data.rows.slice(begin, begin + 100).map((row, index) => {
      const timestamp = data.hasTimes
        ? data.timestamps[begin + index]
        : new Date(data.times[begin + index]).toISOString();
      const kept = Object.fromEntries(names.map((name) => [name, row[name]]));
      return `${JSON.stringify({ event_type: data.eventType, timestamp, data: kept })}\n`;
    });
    bytes += encoder.encode(JSON.stringify(lines.join(''))).length;
    if (bytes > 15 * 2 ** 20) break;
    events += lines.join('');
  }
  return { events, format: 'jsonl' };
}
