import { expect, test } from '@playwright/test';
import { collectPages, csvCell, csvText, exportRowsMax } from '../src/controls/csv';

test('formulas become text, and numbers stay numbers', () => {
  for (const formula of ['=1+1', '+1', '-1+1', '@SUM(A1)', '  =1', '＝1']) expect(csvCell(formula)).toBe(`'${formula}`);
  expect(csvCell('a;=1')).toBe(`"a;'=1"`);
  expect(csvCell('a\n=1')).toBe(`"a\n'=1"`);
  expect(csvCell('\tx')).toBe(`"'\tx"`);
  expect([-1.5, '-7', -1e-9, 0, false, null, 'a-b'].map(csvCell)).toEqual([
    '-1.5',
    '-7',
    '-1e-9',
    '0',
    'false',
    '',
    'a-b',
  ]);
});

test('headers are escaped, and missing fields are empty', () => {
  const columns = ['=a', 'b'].map((name) => ({ name, title: name }));
  expect(csvText(columns, [{ '=a': 'x,"y"' }, { b: [1, 2] }])).toBe(`\ufeff'=a,b\r\n"x,""y""",\r\n,"[1,2]"\r\n`);
});

test('an export is truncated only above its limit', async () => {
  async function* pages(extra: number[]) {
    yield* [Array(exportRowsMax).fill(0), [], extra];
  }
  expect((await collectPages(pages([]))).isTruncated).toBe(false);
  const { rows, isTruncated } = await collectPages(pages([1]));
  expect([rows.length, isTruncated]).toEqual([exportRowsMax, true]);
});
