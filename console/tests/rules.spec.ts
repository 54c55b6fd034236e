// What the pages of rules compute by themselves.
import { expect, test } from '@playwright/test';
import { plainMarkdown } from '../src/rules/editor/plain-markdown';
import { lineDifferences } from '../src/rules/versions/line-differences';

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
