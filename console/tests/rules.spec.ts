// What the pages of rules compute by themselves.
import { expect, test } from '@playwright/test';
import { plainMarkdown } from '../src/rules/editor/plain-markdown';
import type { Run } from '../src/rules/trying/trial';
import { lineDifferences } from '../src/rules/versions/line-differences';
import { compare } from '../src/why/replay/comparison';

test('the differences of two texts give both back, and keep what they have in common', () => {
  const texts = ['a', 'b', 'ab', 'ba', 'aab', 'aba', 'abcab', 'cbabac'].map((letters) => [...letters].join('\n'));
  for (const earlier of texts) {
    for (const later of texts) {
      const lines = lineDifferences(earlier, later);
      const without = (left: string) => lines.flatMap(({ change, text }) => (change === left ? [] : text)).join('\n');
      expect([without('added'), without('removed')]).toEqual([earlier, later]);
    }
  }
  const changes = lineDifferences('x\na\nb\ny\n', 'z\na\nb\n').map(({ change }) => change);
  expect(changes).toEqual(['removed', 'added', 'same', 'same', 'removed']);
});

test('a description keeps its code, and has no links, pictures or tags', () => {
  const { value } = plainMarkdown('```vpl\nlet a = [1]\n```\n* `a`: ![b](c) <i>');
  expect(value).toBe('```vpl\nlet a = [1]\n```\n* `a`\\: \\!\\[b\\]\\(c\\) \\<i\\>');
});

test('replays are compared as far as both are whole', () => {
  const runOf = (seconds: number[], count = seconds.length) => {
    const results = seconds.map((each) => ({
      event_type: 'S',
      timestamp: new Date(each * 1000).toISOString(),
      fields: {},
    }));
    return { results, result_count: count, alerts: [], alert_count: 0 } as unknown as Run;
  };
  const counts = ({ gained, lost, same, until }: ReturnType<typeof compare>) => [
    gained.length,
    lost.length,
    same,
    until,
  ];
  expect(counts(compare(runOf([1, 1, 2]), runOf([1, 3, 4])))).toEqual([2, 2, 1, undefined]);
  expect(counts(compare(runOf([1, 2, 9]), runOf([1, 2, 3], 50)))).toEqual([0, 0, 2, 3000]);
});
