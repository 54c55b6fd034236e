#pragma once
// The window and keys of a grouped query, from a table function or from GROUP BY TUMBLE(...).
#include "sql/flow.h"
#include "sql/query_syntax.h"

namespace varpulis::sql {

/// Its pointers refer to the query.
struct WindowClause {
  const Expression* call = nullptr;  // TUMBLE, HOP or SESSION; the first operand is the time column
  bool is_table_function = false;
  std::int64_t size = 0, slide = 0, offset = 0;  // ns; the size of a session is its gap
  std::vector<const Expression*> keys = {};

  [[nodiscard]] bool is_session() const { return call->text == "SESSION"; }
  /// `.window(...)`
  [[nodiscard]] vpl::Call operator_call() const;
};

enum class WindowBound : std::uint8_t { none, start, end, time };

/// Recognizes `window_start`, TUMBLE_START(...) and their relatives.
[[nodiscard]] WindowBound window_bound(const Expression& expression, const WindowClause& window,
                                       const RowResolver& rows);
/// The first part of the query that requires grouping, if any.
[[nodiscard]] const Expression* grouping_cause(const Query& query);
/// Requires a grouping_cause(). None after an error.
[[nodiscard]] std::optional<WindowClause> bind_window(const Query& query, const RowResolver& rows,
                                                      Diagnostics& diagnostics);

}  // namespace varpulis::sql
