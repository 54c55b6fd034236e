#pragma once
// The columns of a table or of an intermediate result.
#include "sql/scalar.h"

namespace varpulis::sql {

/// A column of an input table that could supply its event time.
struct TableColumn {
  Identifier name;
  std::string format = {};  // as in vpl::TimeReading
  bool is_implied = false;  // PROCTIME() or `$rowtime`, which agree with any time column
};

/// What a column such as `window_start` says about the window of its row.
struct WindowRole {
  SourceSpan window;        // identifies the window function
  std::int64_t to_end = 0;  // ns from its value to the end of the window, at most
  bool is_exact = true;     // `to_end` is exact
  /// In ns, while the timestamps of the rows lie in tumbling windows of this size and offset. Otherwise 0.
  std::int64_t tumble_size = 0, tumble_offset = 0;
  bool is_inside = false;  // the timestamps of the rows are before the value plus Column::time_shift

  /// The rows have new timestamps.
  void leave() {
    tumble_size = 0;
    is_inside = false;
  }
};

struct Column {
  std::string name;
  Type type = Type::unknown;
  bool is_event_time = false;  // its value is the timestamp of the row
  bool has_duplicate = false;  // SELECT has a second column of this name, so references are ambiguous
  /// The table column whose value it has, for each of Flow::table_streams. Empty: it is computed.
  std::vector<TableColumn> origins = {};
  /// Adding these nanoseconds gives a time that is not before the timestamp of the row, so rows can be ordered by it.
  std::optional<std::int64_t> time_shift = {};
  std::int64_t time_lag = 0;  // ns by which that time can precede the timestamp after all, as `window_time` does
  std::optional<WindowRole> window = {};
  std::optional<std::int64_t> rank_max = {};  // of ROW_NUMBER, if rows above it have been removed
  // Between FROM and SELECT:
  Identifier table = {};     // of a join
  std::string field = {};    // if it is not `name`
  bool is_internal = false;  // `*` omits it, and so does a name without its `table`

  [[nodiscard]] const std::string& field_name() const { return field.empty() ? name : field; }
};

struct Relation {
  std::vector<Column> columns;
  bool is_open = false;           // it also has the fields of input events, which are unknown until they arrive
  bool needs_projection = false;  // the fields of its rows are not just its columns
};

}  // namespace varpulis::sql
