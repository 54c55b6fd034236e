// Reads a paginated list for an export.
import { send, type ApiRequest } from '@/api/client';
import type { Shape } from '@/api/types';

/** Yields every page of a list, starting with the first. */
export type Pages<Row> = (signal: AbortSignal) => AsyncIterable<readonly Row[]>;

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
