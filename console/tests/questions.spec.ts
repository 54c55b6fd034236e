// The programs and thresholds of the guided start, checked by a real server without a browser.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { linePath, timeTicks } from '../src/controls/chart/chart';
import { datasetOf, sampleOf, type Dataset, type Inference } from '../src/start/data/dataset';
import { identifyingKey, likelyKey } from '../src/start/data/keys';
import { connectorOf, destinationKinds, masked, newDestination } from '../src/start/deploy/destination';
import { connectionOf } from '../src/start/deploy/source';
import { matchingKey, type LimitTable } from '../src/start/question/limits';
import { programOf, usedFields, type Live } from '../src/start/question/program';
import {
  observed,
  questionNames,
  questions,
  suggested,
  tableOf,
  type QuestionName,
  type Settings,
} from '../src/start/question/questions';
import { upperLimit } from '../src/start/question/thresholds';
import { binary, Server } from './fixture/server';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
const texts = JSON.parse(read('../src/start/texts/en.json'));
const minute = 60_000;

let server: Server;
test.beforeAll(() => (server = new Server()).start());
test.afterAll(() => server.remove());

const odd = 'say "hi" C:\\new {value}\n';
/** Minute, key, measure and state. */
const readings = [
  [0, 'a', 10, 'on'],
  [1, 'b', 50, 'on'],
  [2, 'a', 95, odd],
  [3, 'a', null, null],
  [4, 'a', 96, odd],
  [5, 'b', 51, 'on'],
  [8, 'a', 20, 'on'],
  [9, null, 99, odd],
  [30, 'b', 52, 'on'],
] as const;

function dataset(type: string, fieldsOf: (key: unknown, measure: unknown, state: unknown) => object): Dataset {
  const events = readings.map(([at, key, measure, state]) => ({
    event_type: type,
    timestamp: new Date(at * minute).toISOString(),
    fields: fieldsOf(key, measure, state),
  }));
  return datasetOf({ events, has_times: true } as Inference, type, '', new Map());
}

/** Each row starts with its minute. */
function datasetWith(names: string[], rows: unknown[][]): Dataset {
  const events = rows.map(([at, ...values]) => ({
    event_type: 'Reading',
    timestamp: new Date(Number(at) * minute).toISOString(),
    fields: Object.fromEntries(names.map((name, index) => [name, values[index]])),
  }));
  return datasetOf({ events, has_times: true } as Inference, 'Reading', '', new Map());
}

const sourceOf = (data: Dataset, settings: Settings, live?: Live) =>
  programOf(
    data,
    settings,
    { message: texts.questions[settings.question].message, noLimit: texts.limits.message },
    live,
  );

/** The editor shows what `check` reports. */
function expectNoWarnings(source: string): void {
  const file = join(server.folder, 'rule.vpl');
  writeFileSync(file, source);
  const { stdout, stderr } = spawnSync(binary, ['check', file], { encoding: 'utf8' });
  expect.soft(stdout + stderr, source).toMatch(/^Syntax OK(?!.*warning)/is);
}

async function alertsOf(data: Dataset, settings: Settings, live?: Live): Promise<string[]> {
  const source = sourceOf(data, settings, live);
  const table = tableOf(settings);
  const run = await server.administrator.call('POST', '/api/v1/sandbox/run', {
    source,
    files: table && [table.file],
    ...sampleOf(data, usedFields(data, settings)),
  });
  expect.soft(run.ok, source + JSON.stringify(run.diagnostics)).toBe(true);
  expectNoWarnings(source);
  expect.soft(run.result_count).toBe(run.alert_count);
  return run.alerts.map((alert: any) => `${Date.parse(alert.timestamp) / minute} ${alert.message}`);
}

async function expectAnswers(data: Dataset, [key, field, state]: string[], live?: Live): Promise<void> {
  const silent = `no ${data.eventType} event for 10m`;
  const cases: Record<QuestionName, [Partial<Settings>, ...string[]]> = {
    above: [{ field, limit: 90 }, `2 a: ${field} is 95, above 90`],
    below: [{ field, limit: 20.5 }, `0 a: ${field} is 10, below 20.5`, `8 a: ${field} is 20, below 20.5`],
    sustained: [{ field, limit: 90, duration: 5 * minute }, `7 a: ${field} has been above 90 for 5m`],
    jump: [{ field, limit: 80 }, `2 a: ${field} jumped from 10 to 95`],
    silence: [{ duration: 10 * minute }, `15 b: ${silent}`, `18 a: ${silent}`],
    burst: [
      { field: state, value: odd, count: 2, duration: 2 * minute },
      `4 a: 2 events (${state} = ${odd}) within 2m`,
    ],
    change: [{ field: state }, `2 a: ${state} changed from on to ${odd}`, `8 a: ${state} changed from ${odd} to on`],
    novel: [{ field: state }, `2 a: new ${state}: ${odd}`],
  };
  for (const question of questionNames) {
    const [chosen, ...expected] = cases[question];
    expect
      .soft(await alertsOf(data, { ...suggested(data, question), key: [key], ...chosen }, live), question)
      .toEqual(expected);
  }
}

const plain = dataset('Reading', (machine, celsius, state) => ({ machine, celsius, state }));

for (const [type, ...names] of [
  ['Hall `2`', 'Sensor ID', 'Temp. (°C) "{in}" \\n', '1st # `state`'],
  ['stream', 'not', 'null', 'type'],
  ['High', 'value', 'key', 'before'],
  ['Reading', 'since', 'count', 'data'],
  ['Latest', 'subject', 'Latest2', 'start'],
  ['Reading', 'Gerät', 'high', 'events'],
]) {
  test(`each question is answered for the columns ${names}`, () =>
    expectAnswers(
      dataset(type, (...values) => Object.fromEntries(names.map((name, index) => [name, values[index]]))),
      names,
    ));
}

test('each question is answered for nested fields', () =>
  expectAnswers(
    dataset('Reading', (id, celsius, state) => ({ 'my device': { id, celsius, state } })),
    ['my device.id', 'my device.celsius', 'my device.state'],
  ));

for (const kind of ['mqtt', 'kafka', 'nats'] as const) {
  test(`a ${kind} source changes no answer`, () => {
    const source = { kind, address: '127.0.0.1:1', topic: 'hall', username: 'ada', password: 'a"b\\', tls: true };
    return expectAnswers(plain, ['machine', 'celsius', 'state'], {
      connection: connectionOf(source, { time_field: 'Datum,Uhrzeit' }),
    });
  });
}

test('each destination is valid VPL, and its credentials can be hidden', () => {
  const values = { url: 'https://example.com/hush', token: 'hush', host: 'example.com', port: '25', username: 'ada' };
  for (const kind of destinationKinds.filter((each) => each !== 'none')) {
    const destination = { ...newDestination(), kind };
    destination.values[kind] = {
      ...values,
      password: 'hush"\\',
      from: 'a@example.com',
      to: 'b@example.com; c@example.com',
    };
    expectNoWarnings(sourceOf(plain, suggested(plain, 'above'), { destination: connectorOf(destination) }));
    const shown = connectorOf(masked(destination))!;
    expect(kind === 'slack' ? shown : shown.replace(values.url, '')).not.toContain('hush');
  }
});

/** Each minute for two hours. North 2 is warm from 30 to 54, and South 1 is silent from 60 to 99. */
const freezerRows = Array.from({ length: 120 }, (_, at) => at).flatMap((at) =>
  (['North', 'South'] as const).flatMap((store) =>
    [1, 2].flatMap((number) => {
      const isWarm = store === 'North' && number === 2 && at >= 30 && at < 55;
      const isSilent = store === 'South' && number === 1 && at >= 60 && at < 100;
      // The humidity differs between all freezers, so it separates them by chance.
      const humidity = 10 * (number + (store === 'North' ? 0 : 2)) + (at % 7);
      return isSilent ? [] : [[at, store, number, isWarm ? -5.5 : -20.5, isWarm ? 'open' : 'shut', humidity]];
    }),
  ),
);
const freezerColumns = ['Store', 'Freezer', 'celsius', 'door', 'humidity'];
const freezers = datasetWith(freezerColumns, freezerRows);

test('the suggested key is the smallest under which no timestamp repeats', () => {
  for (const question of questionNames) expect(suggested(freezers, question).key).toEqual(['Store', 'Freezer']);
  expect(suggested(freezers, 'change').field).toBe('door');
  const withId = freezerRows.map((row) => [...row, `${row[1]}-${row[2]}`]);
  expect(identifyingKey(datasetWith([...freezerColumns, 'tag'], withId), '')).toEqual(['tag']);
  const withDuplicate = [freezerRows[0], ...freezerRows];
  expect(likelyKey(datasetWith(freezerColumns, withDuplicate), '')).toEqual(['Store', 'Freezer']);
  const cube = [0, 1, 2].flatMap((at) => Array.from({ length: 8 }, (_, n) => [at, n & 1, n & 2, n & 4]));
  expect(likelyKey(datasetWith(['x', 'y', 'z'], cube), '')).toEqual(['x', 'y', 'z']);
  const twice = freezerRows.flatMap((row) => [row, row]);
  expect(identifyingKey(datasetWith(freezerColumns, twice), '')).toBeUndefined();
  // One coincidence in a log does not make the network part of the key.
  const logins = Array.from({ length: 60 }, (_, at) => [at, `user${at % 3}`, `net${at % 4}`]);
  expect(likelyKey(datasetWith(['user', 'network'], [[0, 'user0', 'net1'], ...logins]), '')).toEqual(['user']);
});

test('each question is answered for a key of two columns', async () => {
  const cases: Record<QuestionName, [Partial<Settings>, ...string[]]> = {
    above: [{ limit: -15 }, '30 North / 2: celsius is -5.5, above -15'],
    below: [
      { limit: -20 },
      ...['0 North / 1', '0 North / 2', '0 South / 1', '0 South / 2', '55 North / 2'].map(
        (start) => `${start}: celsius is -20.5, below -20`,
      ),
    ],
    sustained: [{ limit: -15, duration: 10 * minute }, '40 North / 2: celsius has been above -15 for 10m'],
    jump: [
      { limit: 10 },
      '30 North / 2: celsius jumped from -20.5 to -5.5',
      '55 North / 2: celsius jumped from -5.5 to -20.5',
    ],
    silence: [{ duration: 30 * minute }, '89 South / 1: no Reading event for 30m'],
    burst: [
      { field: 'door', value: 'open', count: 20, duration: 30 * minute },
      '49 North / 2: 20 events (door = open) within 30m',
    ],
    change: [{}, '30 North / 2: door changed from shut to open', '55 North / 2: door changed from open to shut'],
    novel: [{}, '30 North / 2: new door: open'],
  };
  for (const question of questionNames) {
    const [chosen, ...expected] = cases[question];
    expect.soft(await alertsOf(freezers, { ...suggested(freezers, question), ...chosen }), question).toEqual(expected);
  }
});

test('each threshold can come from a table, and a key without one is reported once', async () => {
  const names = ['Nr.', 'Filiale "x"', 'max `°C`'];
  const rows = [
    [1, 'North', 0],
    [2, 'North', -10],
    [1, 'South', null],
  ];
  const data = datasetWith(
    names,
    rows.map((row) => [0, ...row]),
  );
  const content = ['Nr.,"Filiale ""x""",max `°C`', ...rows.map((row) => row.join(','))].join('\n');
  const key = matchingKey(data, freezers, ['Store', 'Freezer']);
  expect(key).toEqual([names[1], names[0]]);
  const table: LimitTable = { file: { path: 'limits.csv', content }, data, key, column: names[2] };
  const answer = async (question: QuestionName) => {
    const all = await alertsOf(freezers, { ...suggested(freezers, question), duration: 10 * minute, table });
    const missing = all.filter((text) => text.endsWith('not checked, because limits.csv has no threshold for it'));
    expect(missing.map((text) => text.split(':')[0])).toEqual(['0 South / 1', '0 South / 2']);
    return all.filter((text) => !missing.includes(text));
  };
  expect(await answer('above')).toEqual(['30 North / 2: celsius is -5.5, above -10']);
  expect(await answer('sustained')).toEqual(['40 North / 2: celsius has been above -10 for 10m']);
  expect(await answer('below')).toEqual([
    '0 North / 1: celsius is -20.5, below 0',
    '0 North / 2: celsius is -20.5, below -10',
    '55 North / 2: celsius is -20.5, below -10',
  ]);
  // Every difference exceeds a negative limit, and none of North 1 exceeds zero.
  expect(await answer('jump')).toHaveLength(119);
});

test('a key is remembered across the longest gap of the file', async () => {
  const years = datasetWith(
    ['machine', 'celsius'],
    [0, 1, 2].map((year) => [year * 525_600, 'press', 95.5]),
  );
  expect(await alertsOf(years, { ...suggested(years, 'above'), key: ['machine'], limit: 90 })).toHaveLength(1);
});

test('a rule without a key alerts once per excursion', async () => {
  const settings = { ...suggested(plain, 'above'), field: 'celsius', key: [], limit: 90 };
  expect((await alertsOf(plain, settings)).map((text) => parseInt(text))).toEqual([2, 9]);
});

test('all columns are declared, so the rule can be extended', () => {
  const columns = { timestamp: '1.1.26', 'a b': 'x', list: [1], nested: { n: 1 }, never: null, on: true, n: 1.5 };
  const data = datasetWith(
    Object.keys(columns),
    [0, 1].map((at) => [at, ...Object.values(columns)]),
  );
  const more = 'stream More = Reading .emit(a: `a b`, b: list[0], c: nested.n, d: never, e: `on`)';
  for (const question of questionNames) expectNoWarnings(sourceOf(data, suggested(data, question)) + more);
});

test('silence between the file and the deployment raises no alert', async () => {
  const at = (minutes: number) => new Date(minutes * minute).toISOString();
  const data = datasetWith(
    ['machine'],
    [0, 20, 100, 130].map((time) => [time, 'press']),
  );
  const settings = { ...suggested(data, 'silence'), key: ['machine'], duration: 10 * minute };
  expect((await alertsOf(data, settings, { gap: [at(20), at(95)] })).map((text) => parseInt(text))).toEqual([10, 110]);
});

test('extreme settings are valid VPL', async () => {
  const above = (limit: number) => alertsOf(plain, { ...suggested(plain, 'above'), key: [], limit });
  for (const limit of [1e19, 1e21]) expect(await above(limit)).toEqual([]);
  for (const limit of [1e-7, -1e21]) expect(await above(limit)).toHaveLength(1);
  expect(await alertsOf(plain, { ...suggested(plain, 'burst'), count: 100, duration: 10_000 * 1440 * minute })).toEqual(
    [],
  );
});

test('the extremes that explain an empty result are those of each key', () => {
  const extreme = (question: QuestionName) =>
    observed(plain, { ...suggested(plain, question), key: ['machine'], limit: 90, duration: 2 * minute });
  expect(questionNames.map(extreme)).toEqual([96, 10, 6 * minute, 85, 25 * minute, 3, 2, 2]);
});

test('a suggested limit is exceeded by some values, but not by many, at any scale', () => {
  for (const scale of [1e-9, 0.3, 1, -7, 1e12]) {
    for (const length of [2, 3, 50, 5000]) {
      const values = Array.from({ length }, (_, index) => scale * (1000 + Math.sin(index ** 2)));
      const limit = upperLimit(values);
      const count = values.filter((value) => value > limit).length;
      expect(count).toBeGreaterThan(0);
      expect(count).toBeLessThanOrEqual(Math.ceil(length / 50));
    }
  }
  expect([[71, 73, 72, 118], [0, 1, 1, 1], [5, 5], []].map((values) => upperLimit(values))).toEqual([100, 0.5, 5, 0]);
});

test('each question names a recipe of the cookbook', () => {
  const headings = read('../../docs/guide/cookbook.md').match(/(?<=^### ).*/gm);
  for (const { recipe } of Object.values(questions)) expect(headings).toContain(recipe);
});

test('the chart keeps spikes, shows outages and labels round times', () => {
  expect(
    linePath(
      [
        [0, 5],
        [0.2, 90],
        [0.4, 6],
        [50, 7],
      ],
      8,
    ),
  ).toBe('M0.0 5.0V5.0V90.0V6.0M50.0 7.0V7.0V7.0V7.0');
  const labels = (from: string, to: string) =>
    timeTicks([Date.parse(from), Date.parse(to)], 4).map(({ label }) => label);
  expect(labels('2025-11-20', '2026-02-10')).toEqual(['2025-12', '2026-01', '2026-02']);
  expect(labels('2026-03-01T22:10Z', '2026-03-02T01:30Z')).toEqual(['23:00', '2026-03-02', '01:00']);
});
