// The questions on offer, and the settings that the data suggests for each. program.ts has their rules.
import { textOf } from '@/api/json';
import { fieldOf, largest, numbersOf, partitionsOf, smallest, type Dataset, type Field } from '../data/dataset';
import { durationAtLeast, durationAtMost, quantile, upperLimit } from './thresholds';

export type QuestionName = 'above' | 'below' | 'sustained' | 'jump' | 'silence' | 'burst' | 'change' | 'novel';
export type Parameter = 'limit' | 'count' | 'duration';

export interface Settings extends Record<Parameter, number> {
  question: QuestionName;
  /** Field names; empty for none. */
  field: string;
  key: string;
  /** The value that a `filter` field must have. */
  value: string;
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
}

export const countMax = 100;

const steps = (numbers: number[]) => numbers.slice(1).map((each, index) => Math.abs(each - numbers[index]));
const valuesOf = (series: Series[]) => series.flatMap(({ values }) => values);
const jumpsOf = (series: Series[]) => series.flatMap(({ values }) => steps(values));
const gapsOf = (series: Series[]) => series.flatMap(({ times }) => steps(times)).filter((gap) => gap > 0);

function longestExcess(series: Series[], limit: number): number {
  let longest = 0;
  for (const { times, values } of series) {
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

/** The rows that the rule examines, for each key. */
export function rowsOf(data: Dataset, { question, field, key, value }: Settings): Map<string, number[]> {
  const values = fieldOf(data, field)?.values;
  const role = questions[question].field;
  return partitionsOf(data, key, (row) => {
    if (!values) return true;
    if (role === 'measure') return typeof values[row] === 'number';
    return values[row] !== undefined && (role !== 'filter' || textOf(values[row]) === value);
  });
}

function seriesOf(data: Dataset, settings: Settings): Series[] {
  const values = (fieldOf(data, settings.field)?.values ?? []) as number[];
  return [...rowsOf(data, settings).values()].map((rows) => ({
    times: rows.map((row) => data.times[row]),
    values: rows.map((row) => values[row]),
  }));
}

const spaced = (name: string) => name.replace(/([a-z])([A-Z])/g, '$1 $2').replaceAll('_', ' ');
const isIdentifier = ({ name }: Field) => /\b(p?id|nr|no|port|index|zip|plz|code|year|jahr)$/i.test(spaced(name));
const isEntity = ({ name }: Field) =>
  /\b(id|ip|sensor|mas?chine|device|gerät|anlage|host|user|card|account|service|station|symbol)$/i.test(spaced(name));
const isState = ({ name }: Field) => /state|status|zustand|level|result|mode|message|text|line$/i.test(name);
const isSignal = (field: Field) => !isIdentifier(field) && field.distinct.length > 1;
const preferring = (fields: Field[], test: (field: Field) => boolean) => [
  ...fields.filter(test),
  ...fields.filter((field) => !test(field)),
];

export const keyFields = (data: Dataset) => data.fields.filter(({ isTime, distinct }) => !isTime && distinct.length);

/** The fields that a question can be asked about, the most likely first. */
export function fieldsFor(data: Dataset, question: QuestionName): Field[] {
  const role = questions[question].field;
  const fields = role ? keyFields(data) : [];
  if (role === 'measure')
    return preferring(
      fields.filter((field) => field.type === 'float' && numbersOf(field).length),
      isSignal,
    );
  const isCode = ({ distinct }: Field) => distinct.length <= 200 && distinct.every((text) => /^-?\d+$/.test(text));
  const categories = fields.filter((field) => field.type !== 'float' || isCode(field));
  return preferring(preferring(categories, isState), ({ distinct }) => distinct.length > 1);
}

/** What the data lacks for this question. */
export function obstacleOf(data: Dataset, question: QuestionName): 'time' | 'measure' | 'category' | undefined {
  const { field, parameters } = questions[question];
  if (parameters.includes('duration') && !data.hasTimes) return 'time';
  return field && field !== 'filter' && !fieldsFor(data, question).length ? field : undefined;
}

function likelyKey(data: Dataset, except: string): string {
  const repeats = ({ name, type, distinct, missing }: Field) =>
    name !== except &&
    type !== 'bool' &&
    distinct.length > 1 &&
    distinct.length <= data.rows.length / 2 &&
    missing <= data.rows.length / 10;
  const fields = keyFields(data)
    .filter(repeats)
    .sort((one, other) => one.distinct.length - other.distinct.length);
  const isLabel = (field: Field) => field.type === 'str' && !isState(field) && field.distinct.length <= 20;
  return (fields.find(isEntity) ?? fields.find(isLabel))?.name ?? '';
}

/** Completes the user's choices from the data. */
export function suggested(data: Dataset, question: QuestionName, chosen: Partial<Settings> = {}): Settings {
  const isFilter = questions[question].field === 'filter';
  const field = chosen.field ?? (isFilter ? '' : (fieldsFor(data, question)[0]?.name ?? ''));
  const key = chosen.key === undefined || (field && chosen.key === field) ? likelyKey(data, field) : chosen.key;
  const value = chosen.value ?? fieldOf(data, field)?.distinct[0] ?? '';
  const settings = { question, field, key, value, limit: 0, count: 2, duration: 60_000 };
  return { ...settings, ...questions[question].suggest?.(seriesOf(data, settings)) };
}

export function firstSettings(data: Dataset): Settings | undefined {
  const order: QuestionName[] = fieldsFor(data, 'above').some(isSignal) ? ['above'] : ['burst', 'change', 'above'];
  const question = order.find((each) => !obstacleOf(data, each));
  return question && suggested(data, question);
}

export const observed = (data: Dataset, settings: Settings): number =>
  questions[settings.question].observe(seriesOf(data, settings), settings);
