#pragma once
// The window and keys of a grouped query, from a table function or from GROUP BY TUMBLE(...).
#include "sql/flow.h"
#include "sql/query_syntax.h"

namespace varpulis::sql {

enum class WindowBound : std::uint8_t { none, start, end, time };

/// Its pointers refer to the query.
struct WindowClause {
  const Expression* call = nullptr;  // its first operand is the time column; null: the query has no window
  bool is_table_function = false;
  std::int64_t size = 0, slide = 0, offset = 0;  // ns; of a session, `size` is the gap; of CUMULATE, `slide` the step
  std::int64_t shift = 0;                        // ns by which the timestamps of the rows follow the time column
  std::vector<const Expression*> keys = {};

  [[nodiscard]] bool is_session() const { return call->text == "SESSION"; }
  [[nodiscard]] bool is_cumulative() const { return call != nullptr && call->text == "CUMULATE"; }
  /// The offset of the windows among the timestamps of the rows.
  [[nodiscard]] std::int64_t shifted_offset() const;
  /// `.window(...)`
  [[nodiscard]] vpl::Call operator_call() const;
  /// The column of a bound.
  [[nodiscard]] Column column(WindowBound bound) const;
};

/// Recognizes `window_start`, TUMBLE_START(...) and their relatives.
[[nodiscard]] WindowBound window_bound(const Expression& expression, const WindowClause& window,
                                       const RowResolver& rows);
/// The first part of the query that requires grouping, if any.
[[nodiscard]] const Expression* grouping_cause(const Query& query);
/// Whether the query aggregates the windows of its table function, so that their rows need not be produced.
[[nodiscard]] bool groups_by_table_function(const Query& query);
/// The intervals of a table function. None after an error.
[[nodiscard]] std::optional<WindowClause> bind_table_function(const Expression& call, Diagnostics& diagnostics);
/// Requires a grouping_cause(). None after an error.
[[nodiscard]] std::optional<WindowClause> bind_window(const Query& query, const RowResolver& rows,
                                                      Diagnostics& diagnostics);

}  // namespace varpulis::sql
