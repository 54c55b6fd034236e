// Results as the rows and columns of a table.
import { textOf } from '../../api/json';
import { formatValue, typeOf, type ValueType, type ValueTypes } from '../../frame/values';

export interface Result {
  timestamp: string;
  fields?: unknown;
  types?: ValueTypes | null;
}

export interface ResultColumn {
  /** Unique, even if a field is named like the column of the event time. */
  id: string;
  title: string;
  /** `number` and `duration` if any value is one and none is anything else. */
  kind: 'time' | 'duration' | 'number' | 'text';
  value(row: Result): unknown;
  type(row: Result): ValueType | undefined;
}

/** An integer above 2^53 is an object with its digits. */
export const digitsOf = (value: unknown): string | undefined =>
  (JSON as { isRawJSON?: (value: unknown) => boolean }).isRawJSON?.(value) ? textOf(value) : undefined;

const fieldsOf = (row: Result) => (row.fields ?? {}) as Record<string, unknown>;

function kindOf(value: unknown, type: ValueType | undefined): ResultColumn['kind'] {
  if (typeof value === 'number' || (typeof value === 'object' && digitsOf(value))) return type ?? 'number';
  return 'text';
}

/** The event time, then each field in the order of its first occurrence. */
export function columnsOf(rows: readonly Result[], timeTitle: string): ResultColumn[] {
  const kinds = new Map<string, ResultColumn['kind'] | undefined>();
  for (const row of rows) {
    const fields = fieldsOf(row);
    for (const name of Object.keys(fields)) {
      const known = kinds.get(name);
      if (known === 'text') continue;
      const kind = fields[name] === null ? known : kindOf(fields[name], typeOf(row.types, name));
      kinds.set(name, known && kind !== known ? 'text' : kind);
    }
  }
  return [
    { id: 'time', title: timeTitle, kind: 'time', value: (row) => row.timestamp, type: () => 'time' },
    ...[...kinds].map(([name, kind]): ResultColumn => ({
      id: `.${name}`,
      title: name,
      kind: kind ?? 'text',
      value: (row) => (Object.hasOwn(fieldsOf(row), name) ? fieldsOf(row)[name] : undefined),
      type: (row) => typeOf(row.types, name),
    })),
  ];
}

export const cellText = (column: ResultColumn, row: Result): string => formatValue(column.value(row), column.type(row));

/** In the order of their first rows. */
export function groupsOf<Row>(rows: readonly Row[], nameOf: (row: Row) => string): Map<string, Row[]> {
  const groups = new Map<string, Row[]>();
  for (const row of rows) {
    const name = nameOf(row);
    if (!groups.get(name)?.push(row)) groups.set(name, [row]);
  }
  return groups;
}
