// Reads a paginated list for an export.
export const exportRowsMax = 100_000;

/** Yields every page of a list, starting with the first. */
export type Pages<Row> = (signal: AbortSignal) => AsyncIterable<readonly Row[]>;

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
