// Reads a paginated list for an export.
import { send, type ApiRequest } from '@/api/client';
import type { Shape } from '@/api/types';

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

/** The pages of a route with `offset` and `limit`. */
export function offsetPages<Page extends { pagination: Shape<'Pagination'> }, Row>(
  make: (query: { offset: number; limit: number }) => ApiRequest<Page>,
  rowsOf: (page: Page) => readonly Row[],
): Pages<Row> {
  return async function* (signal) {
    for (let offset = 0, hasMore = true; hasMore;) {
      const page = await send(make({ offset, limit: 1000 }), signal);
      yield rowsOf(page);
      offset += page.pagination.limit;
      hasMore = page.pagination.has_more;
    }
  };
}
