// CSV as in RFC 4180, safe to open in a spreadsheet.
import { textOf } from '../api/json';

export interface CsvColumn<Row> {
  name: string;
  title: string;
  /** The exported value. Default: the member `name` of the row. */
  value?(row: Row): unknown;
}

const plainNumber = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i;
// Spreadsheets that split lines at semicolons or tabs ignore our quotes, so a cell may also start inside a value.
const formulaStart = /(^|[;\t\r\n])([ "\u00a0\ufeff]*[=+\-@＝＋－＠])/g;

/** An apostrophe before each possible formula makes it text. Numbers stay numbers. */
export function csvCell(value: unknown): string {
  const text = textOf(value ?? '');
  if (plainNumber.test(text)) return text;
  const safe = text.replace(formulaStart, "$1'$2").replace(/^[\t\r\n]/, "'$&");
  return /[",;\t\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** Starts with a byte order mark, without which Excel does not read UTF-8. */
export function csvText<Row>(columns: readonly CsvColumn<Row>[], rows: readonly Row[]): string {
  const cells = (row: Row) =>
    columns.map((column) => (column.value ? column.value(row) : (row as Record<string, unknown>)[column.name]));
  const lines = [columns.map(({ title }) => title), ...rows.map(cells)];
  return `\ufeff${lines.map((line) => `${line.map(csvCell).join(',')}\r\n`).join('')}`;
}

export const exportRowsMax = 100_000;

/** The first `exportRowsMax` rows, and whether there are more. */
export async function collectPages<Row>(pages: AsyncIterable<readonly Row[]>) {
  const rows: Row[] = [];
  for await (const page of pages) {
    for (const row of page) {
      if (rows.length === exportRowsMax) return { rows, isTruncated: true };
      rows.push(row);
    }
  }
  return { rows, isTruncated: false };
}
