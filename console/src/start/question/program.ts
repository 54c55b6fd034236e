// The cookbook's rules, written for the user's fields.
import { fieldOf, type Dataset, type Field } from '../data/dataset';
import { questions, type QuestionName, type Settings } from './questions';
import { durationLiteral, formatString, identifier, numberLiteral, stringLiteral } from './vpl';

/** The connector `Source`, and the arguments that `.from` adds to its name. */
export interface Connection {
  connector: string;
  from: string;
}

/** Fragments of VPL. Operators that do not apply are empty. */
interface Terms {
  input: string;
  field: string;
  /** Skips rows without a value. */
  guard: string;
  /** The same as the condition of a pattern step, with the user's filter. */
  condition: string;
  partition: string;
  per: string;
  limit: string;
  count: number;
  duration: string;
  stream(name: string, source: string, ...operators: string[]): string;
  streamName(name: string): string;
  /** Emits the key, as seen through `alias`, with the given outputs, and raises the alert. */
  report(alias: string, ...outputs: string[]): string[];
}

const crossing = ({ guard, partition, field, limit }: Terms, now: string, before: string) => [
  guard,
  partition,
  `.where(${field} ${now} ${limit} and (prev(${field}) is null or prev(${field}) ${before} ${limit}))`,
];
const reportValue = ({ report, field }: Terms) => report('', `value: ${field}`);
const reportChange = ({ report, field }: Terms) => report('', `before: prev(${field})`, `value: ${field}`);

const rules: Record<QuestionName, (terms: Terms) => string> = {
  above: (x) => x.stream('TooHigh', x.input, ...crossing(x, '>', '<='), ...reportValue(x)),
  below: (x) => x.stream('TooLow', x.input, ...crossing(x, '<', '>='), ...reportValue(x)),
  sustained: (x) =>
    [
      x.stream('High', x.input, ...crossing(x, '>', '<=')),
      x.stream(
        'StaysHigh',
        `${x.streamName('High')} as _start`,
        `-> NOT ${x.input} where ${x.field} <= ${x.limit}`,
        x.partition,
        `.within(${x.duration})`,
        ...x.report('_start.', 'since: _start.timestamp'),
      ),
    ].join('\n\n'),
  jump: (x) =>
    x.stream(
      'Jump',
      x.input,
      x.guard,
      x.partition,
      `.where(abs(${x.field} - prev(${x.field})) > ${x.limit})`,
      ...reportChange(x),
    ),
  silence: (x) =>
    x.stream(
      'Silent',
      `${x.input}${x.condition} as _last`,
      `-> NOT ${x.input}`,
      x.partition,
      `.within(${x.duration})`,
      ...x.report('_last.', 'since: _last.timestamp'),
    ),
  burst: (x) =>
    x.stream(
      'Burst',
      `${x.input}{${x.count}}${x.condition} as _events`,
      x.partition,
      `.within(${x.duration})`,
      '.skip(past_last)',
      ...x.report('first(_events).', 'since: first(_events).timestamp'),
    ),
  change: (x) =>
    x.stream('Changed', x.input, x.guard, x.partition, `.where(${x.field} != prev(${x.field}))`, ...reportChange(x)),
  novel: (x) =>
    x.stream(
      'NewValue',
      x.input,
      x.guard,
      x.partition,
      `.distinct(${x.field}${x.per})`,
      `.where(prev(${x.field}) is not null)`,
      ...reportValue(x),
    ),
};

const reference = ({ path }: Field) => path.map(identifier).join('.');

export const usedFields = (data: Dataset, { field, key }: Pick<Settings, 'field' | 'key'>): Field[] =>
  data.fields.filter(({ name }) => name === field || name === key);

/** Names the rows that a rule counts or waits for. */
export const subjectOf = (data: Dataset, { field, value }: Settings) =>
  field ? `${field} = ${value}` : data.eventType;

/** Makes live input such as "71.5" a number, as it was in the file. */
function declarationOf(eventType: string, fields: Field[]): string {
  if (!fields.length || fields.some(({ path }) => path.length > 1)) return '';
  return [`event ${identifier(eventType)}:`, ...fields.map((field) => `${reference(field)}: ${field.type}`)].join(
    '\n    ',
  );
}

function conditionOf(data: Dataset, settings: Settings): string {
  const role = questions[settings.question].field;
  const tests = usedFields(data, settings).flatMap((field) => {
    const name = reference(field);
    if (role === 'filter' && field.name === settings.field) {
      return `${name} == ${field.type === 'str' ? stringLiteral(settings.value) : settings.value}`;
    }
    return field.missing ? `${field.type === 'float' ? `try_float(${name})` : name} is not null` : [];
  });
  return tests.join(' and ');
}

/** `message` may use {field}, {limit}, {duration}, {events} and {subject}, and the outputs of the rule. */
export function programOf(data: Dataset, settings: Settings, message: string, connection?: Connection): string {
  const [field, key] = [settings.field, settings.key]
    .map((name) => fieldOf(data, name))
    .map((each) => (each ? reference(each) : ''));
  const [limit, duration] = [numberLiteral(settings.limit), durationLiteral(settings.duration)];
  const subject = subjectOf(data, settings);
  const constants = { field: settings.field, limit, duration, events: String(settings.count), subject };
  const condition = conditionOf(data, settings);
  const streamName = (name: string) => (name === data.eventType ? `${name}Stream` : name);
  const terms: Terms = {
    input: connection ? streamName('Input') : identifier(data.eventType),
    field,
    guard: condition && `.where(${condition})`,
    condition: condition && ` where ${condition}`,
    partition: key && `.partition_by(${key})`,
    per: key && `, per: ${key}`,
    limit,
    count: settings.count,
    duration,
    streamName,
    stream: (name, source, ...operators) =>
      [`stream ${streamName(name)} = ${source}`, ...operators.filter(Boolean)].join('\n    '),
    report: (alias, ...outputs) => [
      `.emit(${[...(key ? [`key: ${alias}${key}`] : []), ...outputs].join(', ')})`,
      `.alert(message: ${formatString(key ? `{key}: ${message}` : message, constants)})`,
    ],
  };
  const parts = [
    connection && `connector Source = ${connection.connector}`,
    declarationOf(data.eventType, usedFields(data, settings)),
    connection && terms.stream('Input', `${identifier(data.eventType)}.from(Source, ${connection.from})`),
    `# Cookbook: ${questions[settings.question].recipe}\n${rules[settings.question](terms)}`,
  ];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}
