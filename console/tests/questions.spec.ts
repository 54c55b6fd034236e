// The programs and thresholds of the guided start, checked by a real server without a browser.
import { readFileSync } from 'node:fs';
import { expect, test } from '@playwright/test';
import { datasetOf, sampleOf, type Dataset, type Inference } from '../src/start/data/dataset';
import { connectionOf } from '../src/start/deploy/source';
import { linePath, timeTicks } from '../src/start/question/chart';
import { programOf, usedFields, type Connection } from '../src/start/question/program';
import {
  observed,
  questionNames,
  questions,
  suggested,
  type QuestionName,
  type Settings,
} from '../src/start/question/questions';
import { upperLimit } from '../src/start/question/thresholds';
import { Server } from './fixture/server';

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

async function alertsOf(data: Dataset, settings: Settings, connection?: Connection): Promise<string[]> {
  const source = programOf(data, settings, texts.questions[settings.question].message, connection);
  const run = await server.administrator.call('POST', '/api/v1/sandbox/run', {
    source,
    ...sampleOf(data, usedFields(data, settings)),
  });
  expect.soft(run.ok, source + JSON.stringify(run.diagnostics)).toBe(true);
  expect.soft(run.result_count).toBe(run.alert_count);
  return run.alerts.map((alert: any) => `${Date.parse(alert.timestamp) / minute} ${alert.message}`);
}

async function expectAnswers(data: Dataset, [key, field, state]: string[], connection?: Connection): Promise<void> {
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
      .soft(await alertsOf(data, { ...suggested(data, question), key, ...chosen }, connection), question)
      .toEqual(expected);
  }
}

const plain = dataset('Reading', (machine, celsius, state) => ({ machine, celsius, state }));

for (const [type, ...names] of [
  ['Hall `2`', 'Sensor ID', 'Temp. (°C) "{in}" \\n', '1st # `state`'],
  ['stream', 'not', 'null', 'type'],
  ['High', 'value', 'key', 'before'],
  ['Reading', 'since', 'count', 'data'],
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
    return expectAnswers(plain, ['machine', 'celsius', 'state'], connectionOf(source, { time_field: 'Datum,Uhrzeit' }));
  });
}

test('extreme settings are valid VPL', async () => {
  const above = (limit: number) => alertsOf(plain, { ...suggested(plain, 'above'), key: '', limit });
  for (const limit of [1e19, 1e21]) expect(await above(limit)).toEqual([]);
  for (const limit of [1e-7, -1e21]) expect(await above(limit)).toHaveLength(1);
  expect(await alertsOf(plain, { ...suggested(plain, 'burst'), count: 100, duration: 10_000 * 1440 * minute })).toEqual(
    [],
  );
});

test('the extremes that explain an empty result are those of each key', () => {
  const extreme = (question: QuestionName) =>
    observed(plain, { ...suggested(plain, question), key: 'machine', limit: 90, duration: 2 * minute });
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
