import { membersOf } from '@/api/json';
import type { Answer, Parts, Shape } from '@/api/types';
import { ruleTitle } from '@/frame/rule-title';
import { formatValue, typeOf } from '@/frame/values';

export type StoredAlert = Shape<'StoredAlert'>;
export type AlertDetails = Answer<'get', '/api/v1/alerts/{id}'>;
export type Kept = Answer<'get', '/api/v1/alerts'>['kept'];
export type Search = Omit<NonNullable<Parts<'get', '/api/v1/alerts'>['query']>, 'before' | 'after' | 'limit'>;
export type AlertGroup = Shape<'AlertGroup'>;
export type GroupSearch = NonNullable<Parts<'get', '/api/v1/alert-groups'>['query']>;
export type AlertRule = Answer<'get', '/api/v1/alert-rules'>['rules'][number];
export type Silence = Shape<'Silence'>;

export const severities: StoredAlert['severity'][] = ['critical', 'high', 'medium', 'low', 'info'];

/** What a list shows of an alert: little, since it may hold very many. */
export interface Row extends Pick<
  StoredAlert,
  'id' | 'pipeline' | 'rule' | 'timestamp' | 'severity' | 'key' | 'state' | 'silenced'
> {
  text: string;
}

const textLengthMax = 240;

/** Its message, or else its fields, in one line. */
export function rowOf(alert: StoredAlert): Row {
  const { id, pipeline, rule, timestamp, severity, key, state, silenced, message, fields, types } = alert;
  const whole =
    message ||
    membersOf(fields)
      .map(([name, value]) => `${name}: ${formatValue(value, typeOf(types, name))}`)
      .join(', ');
  const text = whole.length > textLengthMax ? `${whole.slice(0, textLengthMax)}…` : whole;
  return { id, pipeline, rule, timestamp, severity, key, state, silenced, text: text || ruleTitle(alert) };
}
