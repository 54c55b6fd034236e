// The cookbook's rules, written for the user's fields.
import { fieldOf, type Dataset, type Field } from '../data/dataset';
import { columnNames, declarationOf } from './declaration';
import { questions, retentionOf, tableOf, type QuestionName, type Settings } from './questions';
import { durationLiteral, formatString, identifier, numberLiteral, stringLiteral } from './vpl';

/** The connector `Source`, and the arguments that `.from` adds to its name. */
export interface Connection {
  connector: string;
  from: string;
}

/** What a deployment adds to the rule. */
export interface Live {
  connection?: Connection;
  /** The connector that receives the alerts. */
  destination?: string;
  /** From the last imported row to the deployment, in RFC 3339. The pipeline has no events of that period. */
  gap?: [from: string, to: string];
}

/** `message` may use {field}, {duration}, {events} and {subject}, and the outputs of the rule. */
export interface Wording {
  message: string;
  /** For a key that the table of limits lacks. It may use {file}. */
  noLimit: string;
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
  outsideGap: string;
  hasTimestampColumn: boolean;
  /** A name for a stream or an alias that the data does not use. */
  name(wanted: string): string;
  stream(name: string, source: string, ...operators: string[]): string;
  /** The table of each key's latest row, which has the field as `value`, and these outputs. */
  latest(...outputs: string[]): string;
  /** An output of that table, by default `value`. Without a key there is no table, and this is the previous value. */
  previous(output?: string): string;
  /** Emits the key, as seen through `alias`, with the given outputs and any limit, and raises the alert. */
  report(alias: string, ...outputs: string[]): string[];
}

/** The rows with which a key passes its limit. A stored flag stays right when a table of limits is replaced. */
function crossing(x: Terms, name: string, sign: '>' | '<', ...rest: string[]): string[] {
  const [flag, test] = [sign === '>' ? 'high' : 'low', `${x.field} ${sign} ${x.limit}`];
  const isFirst = `.where(not coalesce(${x.previous(flag)}, false))`;
  // Without a key, prev() must see the rows that the test drops.
  const filters = x.partition
    ? [`.where(${test})`, isFirst]
    : [`.where(${test} and not coalesce(prev(${test}), false))`];
  return [x.latest(`${flag}: ${test}`), x.stream(name, x.input, x.guard, x.partition, ...filters, ...rest)];
}
const reportValue = (x: Terms) => x.report('', `value: ${x.field}`);
const reportChange = (x: Terms) => x.report('', `before: ${x.previous()}`, `value: ${x.field}`);
/** An absence without any partition causes a warning, because the key is usually missing by mistake. */
const absencePartition = (x: Terms) => x.partition || '.partition_by("")  # all rows together';
/** A column named `timestamp` would hide the time of the first event, so this counts back from the deadline. */
const sinceStart = (x: Terms) => `since: event_time() - ${x.duration}`;

const rules: Record<QuestionName, (terms: Terms) => string[]> = {
  above: (x) => crossing(x, 'TooHigh', '>', ...reportValue(x)),
  below: (x) => crossing(x, 'TooLow', '<', ...reportValue(x)),
  sustained: (x) => [
    ...crossing(x, 'High', '>'),
    x.stream(
      'StaysHigh',
      `${x.name('High')} as ${x.name('start')}`,
      `-> NOT ${x.input} where ${x.field} <= ${x.limit}`,
      absencePartition(x),
      `.within(${x.duration})`,
      ...x.report(`${x.name('start')}.`, `value: ${x.name('start')}.${x.field}`, sinceStart(x)),
    ),
  ],
  jump: (x) => [
    x.latest(),
    x.stream(
      'Jump',
      x.input,
      x.guard,
      x.partition,
      `.where(abs(${x.field} - ${x.previous()}) > ${x.limit})`,
      ...reportChange(x),
    ),
  ],
  silence: (x) => [
    x.stream(
      'Silent',
      `${x.input}${x.condition} as ${x.name('latest')}`,
      `-> NOT ${x.input}`,
      absencePartition(x),
      `.within(${x.duration})`,
      x.outsideGap,
      ...x.report(`${x.name('latest')}.`, sinceStart(x)),
    ),
  ],
  burst(x) {
    const first = `first(${x.name('events')}).`;
    return [
      x.stream(
        'Burst',
        `${x.input}{${x.count}}${x.condition} as ${x.name('events')}`,
        x.partition,
        `.within(${x.duration})`,
        '.skip(past_last)',
        ...x.report(first, x.hasTimestampColumn ? 'until: event_time()' : `since: ${first}timestamp`),
      ),
    ];
  },
  change: (x) => [
    x.latest(),
    x.stream('Changed', x.input, x.guard, x.partition, `.where(${x.field} != ${x.previous()})`, ...reportChange(x)),
  ],
  novel: (x) => [
    x.latest(),
    x.stream(
      'NewValue',
      x.input,
      x.guard,
      x.partition,
      `.distinct(${x.field}${x.per})`,
      `.where(${x.previous()} is not null)`,
      ...reportValue(x),
    ),
  ],
};

const reference = ({ path }: Field) => path.map(identifier).join('.');
/** One value, or an array of several. */
const tuple = (parts: string[]) => (parts.length === 1 ? parts[0] : `[${parts.join(', ')}]`);
const block = (head: string, operators: string[]) => [head, ...operators.filter(Boolean)].join('\n    ');

export const usedFields = (data: Dataset, { field, key }: Pick<Settings, 'field' | 'key'>): Field[] =>
  data.fields.filter(({ name }) => name === field || key.includes(name));

/** Names the rows that a rule counts or waits for. */
export const subjectOf = (data: Dataset, { field, value }: Settings) =>
  field ? `${field} = ${value}` : data.eventType;

function unusedName(wanted: string, taken: string[]): string {
  let name = wanted;
  for (let number = 2; taken.includes(name); number++) name = `${wanted}${number}`;
  return name;
}
const freeName = (data: Dataset, wanted: string) => unusedName(wanted, [data.eventType, ...columnNames(data)]);

/** The stream that reports each key without a limit once. */
export const noLimitStream = (data: Dataset) => freeName(data, 'NoLimit');

const otherOutputs = 'value limit before since until high low severity timestamp type event_type'.split(' ');

/** The names under which the columns of the key are emitted: their own, if a message can refer to them. */
export function keyOutputs(key: string[]): string[] {
  const names: string[] = [];
  for (const name of key) {
    const isUsable = /^\p{L}[\p{L}\d_ ]*$/u.test(name) && !otherOutputs.includes(name);
    names.push(unusedName(isUsable ? name : 'key', names));
  }
  return names;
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

export function programOf(data: Dataset, settings: Settings, wording: Wording, live: Live = {}): string {
  const { connection, destination, gap } = live;
  const name = (wanted: string) => freeName(data, wanted);
  const field = settings.field && reference(fieldOf(data, settings.field)!);
  const key = settings.key.map((each) => reference(fieldOf(data, each)!));
  const outputs = keyOutputs(settings.key).map(identifier);
  const keyThrough = (alias: string) => tuple(key.map((each) => alias + each));
  const keyAs = (alias: string) => key.map((each, index) => `${outputs[index]}: ${alias}${each}`);
  const table = tableOf(settings);
  const hasLimit = questions[settings.question].parameters.includes('limit');
  const limitOf = (alias: string) =>
    table ? `${name('Limits')}[${keyThrough(alias)}].${identifier(table.column)}` : name('threshold');
  const duration = durationLiteral(settings.duration);
  const constants = {
    field: settings.field,
    duration,
    events: String(settings.count),
    subject: subjectOf(data, settings),
    file: table?.file.path,
  };
  const alert = (message: string, ...more: string[]) => {
    const prefix = key.length ? `${outputs.map((each) => `{${each}}`).join(' / ')}: ` : '';
    const parts = [destination && `to: ${name('Notify')}`, key.length && `key: ${tuple(outputs)}`, ...more];
    return `.alert(${[...parts.filter(Boolean), `message: ${formatString(message, constants, prefix)}`].join(', ')})`;
  };
  const condition = conditionOf(data, settings);
  const input = connection ? name('Input') : identifier(data.eventType);
  const guard = condition && `.where(${condition})`;
  const terms: Terms = {
    input,
    field,
    guard,
    condition: condition && ` where ${condition}`,
    partition: key.length ? `.partition_by(${key.join(', ')})` : '',
    per: key.length ? `, per: ${tuple(key)}` : '',
    limit: limitOf(''),
    count: settings.count,
    duration,
    outsideGap: gap
      ? `.where(event_time() <= @${gap[0]} or event_time() > @${gap[1]})  # not between the file and the deployment`
      : '',
    hasTimestampColumn: columnNames(data).includes('timestamp'),
    name,
    stream: (stream, source, ...operators) => block(`stream ${name(stream)} = ${source}`, operators),
    latest: (...more) =>
      key.length
        ? block(`table ${name('Latest')} = ${input}`, [
            guard,
            `.select(${[...keyAs(''), `value: ${field}`, ...more].join(', ')})`,
            `.key(${outputs.join(', ')})`,
            `.expire(${durationLiteral(retentionOf(data, settings))})`,
          ])
        : '',
    previous: (output = 'value') => (key.length ? `${name('Latest')}[${tuple(key)}].${output}` : `prev(${field})`),
    report: (alias, ...more) => [
      `.emit(${[...keyAs(alias), ...more, ...(hasLimit ? [`limit: ${limitOf(alias)}`] : [])].join(', ')})`,
      alert(wording.message),
    ],
  };
  const [first, ...rest] = rules[settings.question](terms).filter(Boolean);
  const parts = [
    connection && `connector ${name('Source')} = ${connection.connector}`,
    destination && `connector ${name('Notify')} = ${destination}`,
    declarationOf(data, settings.key),
    connection && terms.stream('Input', `${identifier(data.eventType)}.from(${name('Source')}, ${connection.from})`),
    table &&
      `table ${name('Limits')} = file(${stringLiteral(table.file.path)}) .key(${table.key.map(identifier).join(', ')})`,
    hasLimit && !table && `const ${terms.limit} = ${numberLiteral(settings.limit)}`,
    `# Cookbook: ${questions[settings.question].recipe}\n${first}`,
    ...rest,
    table &&
      terms.stream(
        'NoLimit',
        input,
        guard,
        `.where(${terms.limit} is null)`,
        `.distinct(${tuple(key)})`,
        `.emit(${keyAs('').join(', ')})`,
        alert(wording.noLimit, 'severity: "low"'),
      ),
  ];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}
