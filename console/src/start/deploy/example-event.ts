import type { Dataset } from '../data/dataset';
import { usedFields } from '../question/program';
import { rowsOf, type Settings } from '../question/questions';

/** The fields that the rule reads, from a row that it examines. */
export function exampleFields(data: Dataset, settings: Settings, { withTime = false } = {}): Record<string, unknown> {
  const row = data.rows[rowsOf(data, settings)[0]?.rows.at(-1) ?? 0];
  const fields = [...data.fields.filter(({ isTime }) => withTime && isTime), ...usedFields(data, settings)];
  return Object.fromEntries(fields.map(({ path: [name] }) => [name, row[name]]));
}
