// The questions on offer, and the settings that the data suggests for each. program.ts has their rules.
import { textOf } from '@/api/json';
import { durationAtLeast, durationAtMost } from '@/controls/chart/chart';
import { fieldOf, largest, numbersOf, smallest, type Dataset, type Field } from '../data/dataset';
import {
  isIdentifier,
  isState,
  isWhole,
  keyFields,
  keyId,
  likelyKey,
  partitionsOf,
  type Partition,
} from '../data/keys';
import { limitsOf, matchingKey, type LimitTable } from './limits';
import { quantile, upperLimit } from './thresholds';

export type QuestionName = 'above' | 'below' | 'sustained' | 'jump' | 'silence' | 'burst' | 'change' | 'novel';
export type Parameter = 'limit' | 'count' | 'duration';

export interface Settings extends Record<Parameter, number> {
  question: QuestionName;
  /** Field names; empty for none. */
  field: string;
  key: string[];
  /** The value that a `filter` field must have. */
  value: string;
  /** Replaces `limit` while tableOf() returns it. */
  table?: LimitTable;
}

interface Question {
  /** A heading of docs/guide/cookbook.md. */
  recipe: string;
  field?: 'measure' | 'category' | 'filter';
  parameters: Parameter[];
  suggest?(series: Series[]): Partial<Settings>;
  /** The extreme in the data that decides whether there is any alert. */
  observe(series: Series[], settings: Settings): number;
}

/** The rows of one key. The values are numbers if the field is a measure. */
interface Series {
  times: number[];
  values: number[];
  /** From a table. Infinity if the table lacks the key. */
  limit?: number;
}

export const countMax = 100;

const steps = (numbers: number[]) => numbers.slice(1).map((each, index) => Math.abs(each - numbers[index]));
const valuesOf = (series: Series[]) => series.flatMap(({ values }) => values);
const jumpsOf = (series: Series[]) => series.flatMap(({ values }) => steps(values));
const gapsOf = (series: Series[]) => series.flatMap(({ times }) => steps(times)).filter((gap) => gap > 0);

function longestExcess(series: Series[], commonLimit: number): number {
  let longest = 0;
  for (const { times, values, limit = commonLimit } of series) {
    let since: number | undefined;
    for (const [index, time] of times.entries()) {
      longest = Math.max(longest, time - (since ?? time));
      since = values[index] > limit ? (since ?? time) : undefined;
    }
  }
  return longest;
}

function largestBurst(series: Series[], duration: number): number {
  let most = 0;
  for (const { times } of series) {
    for (let first = 0, last = 0; last < times.length; last++) {
      while (first < last && times[last] - times[first] > duration) first++;
      most = Math.max(most, last - first + 1);
    }
  }
  return most;
}

const mostDistinct = (series: Series[]) => largest(series.map(({ values }) => new Set(values.map(textOf)).size));

export const questions: Record<QuestionName, Question> = {
  above: {
    recipe: 'Alert once until recovery',
    field: 'measure',
    parameters: ['limit'],
    suggest: (series) => ({ limit: upperLimit(valuesOf(series)) }),
    observe: (series) => largest(valuesOf(series)),
  },
  below: {
    recipe: 'Alert once until recovery',
    field: 'measure',
    parameters: ['limit'],
    suggest: (series) => ({ limit: 0 - upperLimit(valuesOf(series).map((value) => -value)) }),
    observe: (series) => smallest(valuesOf(series)),
  },
  sustained: {
    recipe: 'Alert once until recovery',
    field: 'measure',
    parameters: ['limit', 'duration'],
    suggest(series) {
      const limit = upperLimit(valuesOf(series), 0.02);
      return { limit, duration: durationAtMost(longestExcess(series, limit) / 2 || 60_000) };
    },
    observe: (series, { limit }) => longestExcess(series, limit),
  },
  jump: {
    recipe: 'Rate of change',
    field: 'measure',
    parameters: ['limit'],
    suggest: (series) => ({ limit: upperLimit(jumpsOf(series).map((jump) => Number(jump.toPrecision(10)))) }),
    observe: (series) => largest(jumpsOf(series)),
  },
  silence: {
    recipe: 'Missing heartbeat',
    parameters: ['duration'],
    suggest: (series) => ({ duration: durationAtLeast(3 * quantile(gapsOf(series), 0.9) || 60_000) }),
    observe: (series) => largest(gapsOf(series)),
  },
  burst: {
    recipe: 'Five failed logins within a minute',
    field: 'filter',
    parameters: ['count', 'duration'],
    suggest(series) {
      const duration = durationAtLeast(5 * quantile(gapsOf(series), 0.5) || 60_000);
      // More than a steady source sends in that time.
      const steady = Math.floor(duration / (quantile(gapsOf(series), 0.5) || Infinity)) + 1;
      return {
        duration,
        count: Math.min(Math.max(steady + 1, Math.ceil(largestBurst(series, duration) / 2)), countMax),
      };
    },
    observe: (series, { duration }) => largestBurst(series, duration),
  },
  change: { recipe: 'State changes', field: 'category', parameters: [], observe: mostDistinct },
  novel: { recipe: 'First login from a new country', field: 'category', parameters: [], observe: mostDistinct },
};
export const questionNames = Object.keys(questions) as QuestionName[];

/** The table of limits, if the question has a threshold and there is a key to look it up by. */
export const tableOf = ({ question, key, table }: Settings): LimitTable | undefined =>
  key.length && questions[question].parameters.includes('limit') ? table : undefined;

/** The settings with another key, to which the columns of the table are matched again. */
export function withKey(data: Dataset, settings: Settings, key: string[]): Settings {
  if (keyId(key) === keyId(settings.key)) return settings;
  const table = settings.table && { ...settings.table, key: matchingKey(settings.table.data, data, key) };
  return { ...settings, key, table };
}

/** Each digit of a threshold would otherwise partition the file several times. */
const recentPartitions = new WeakMap<Dataset, Map<string, Partition[]>>();

/** The rows that the rule examines, for each key. */
export function rowsOf(data: Dataset, { question, field, key, value }: Settings): Partition[] {
  const values = fieldOf(data, field)?.values;
  const role = questions[question].field;
  const id = JSON.stringify([role, field, key, value]);
  const recent = recentPartitions.get(data) ?? new Map<string, Partition[]>();
  const partitions =
    recent.get(id) ??
    partitionsOf(data, key, (row) => {
      if (!values) return true;
      if (role === 'measure') return typeof values[row] === 'number';
      return values[row] !== undefined && (role !== 'filter' || textOf(values[row]) === value);
    });
  recentPartitions.set(data, new Map([...recent].slice(-3)).set(id, partitions));
  return partitions;
}

function seriesOf(data: Dataset, settings: Settings): Series[] {
  const values = (fieldOf(data, settings.field)?.values ?? []) as number[];
  const table = tableOf(settings);
  const limits = table && limitsOf(table);
  return rowsOf(data, settings).map(({ values: key, rows }) => ({
    times: rows.map((row) => data.times[row]),
    values: rows.map((row) => values[row]),
    limit: limits && (limits.get(keyId(key)) ?? Infinity),
  }));
}

/** Whether the rule compares a row with the previous one of its key, which a table stores. */
export const storesLatest = ({ question, key }: Settings) =>
  key.length > 0 && ['measure', 'category'].includes(questions[question].field ?? '');

/** How long that table stores a silent key: far longer than any gap in the file, so that no result changes. */
export function retentionOf(data: Dataset, settings: Settings): number {
  const day = 86_400_000;
  return day * Math.max(90, Math.ceil((3 * largest([0, ...gapsOf(seriesOf(data, settings))])) / day));
}

const isSignal = (field: Field) => !isIdentifier(field) && field.distinct.length > 1;
const preferring = (fields: Field[], test: (field: Field) => boolean) => [
  ...fields.filter(test),
  ...fields.filter((field) => !test(field)),
];

/** The fields that a question can be asked about, the most likely first. */
export function fieldsFor(data: Dataset, question: QuestionName): Field[] {
  const role = questions[question].field;
  const fields = role ? keyFields(data) : [];
  if (role === 'measure')
    return preferring(
      fields.filter((field) => field.type === 'float' && numbersOf(field).length),
      isSignal,
    );
  const isCode = (field: Field) => field.distinct.length <= 200 && isWhole(field);
  const categories = fields.filter((field) => field.type !== 'float' || isCode(field));
  return preferring(preferring(categories, isState), ({ distinct }) => distinct.length > 1);
}

/** What the data lacks for this question. */
export function obstacleOf(data: Dataset, question: QuestionName): 'time' | 'measure' | 'category' | undefined {
  const { field, parameters } = questions[question];
  if (parameters.includes('duration') && !data.hasTimes) return 'time';
  return field && field !== 'filter' && !fieldsFor(data, question).length ? field : undefined;
}

/** The first field that is not needed to tell the sources apart. */
function likelyField(data: Dataset, question: QuestionName, key?: string[]): string {
  const fields = fieldsFor(data, question);
  const likely = key ?? likelyKey(data, '');
  // A lone column may well be the one to examine, unless the user has made it the key.
  const taken = key || likely.length > 1 ? likely : [];
  return (fields.find(({ name }) => !taken.includes(name)) ?? fields.at(0))?.name ?? '';
}

/** Completes the user's choices from the data. */
export function suggested(data: Dataset, question: QuestionName, chosen: Partial<Settings> = {}): Settings {
  const isFilter = questions[question].field === 'filter';
  const field = chosen.field ?? (isFilter ? '' : likelyField(data, question, chosen.key));
  const key = !chosen.key || chosen.key.includes(field) ? likelyKey(data, field) : chosen.key;
  const value = chosen.value ?? fieldOf(data, field)?.distinct[0] ?? '';
  const given = { question, field, key: chosen.key ?? [], value, table: chosen.table };
  const settings = withKey(data, { ...given, limit: 0, count: 2, duration: 60_000 }, key);
  return { ...settings, ...questions[question].suggest?.(seriesOf(data, settings)) };
}

export function firstSettings(data: Dataset): Settings | undefined {
  const order: QuestionName[] = fieldsFor(data, 'above').some(isSignal) ? ['above'] : ['burst', 'change', 'above'];
  const question = order.find((each) => !obstacleOf(data, each));
  return question && suggested(data, question);
}

export const observed = (data: Dataset, settings: Settings): number =>
  questions[settings.question].observe(seriesOf(data, settings), settings);
