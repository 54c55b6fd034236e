import { membersOf, textOf } from '@/api/json';
import type { Answer, Parts, Shape } from '@/api/types';

export type StoredAlert = Shape<'StoredAlert'>;
export type AlertDetails = Answer<'get', '/api/v1/alerts/{id}'>;
export type Kept = Answer<'get', '/api/v1/alerts'>['kept'];
export type Search = Omit<NonNullable<Parts<'get', '/api/v1/alerts'>['query']>, 'before' | 'after' | 'limit'>;

/** What a list shows of an alert: little, since it may hold very many. */
export interface Row extends Pick<StoredAlert, 'id' | 'pipeline' | 'rule' | 'timestamp' | 'severity' | 'key'> {
  text: string;
}

const textLengthMax = 240;

/** Its message, or else its fields, in one line. */
export function rowOf({ id, pipeline, rule, timestamp, severity, key, message, fields }: StoredAlert): Row {
  const whole =
    message ||
    membersOf(fields)
      .map(([name, value]) => `${name}: ${textOf(value)}`)
      .join(', ');
  const text = whole.length > textLengthMax ? `${whole.slice(0, textLengthMax)}…` : whole;
  return { id, pipeline, rule, timestamp, severity, key, text: text || rule };
}
