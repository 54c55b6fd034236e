#pragma once
// The columns of a table or of an intermediate result.
#include "sql/scalar.h"

namespace varpulis::sql {

struct Column {
  std::string name;  // of the field
  Type type = Type::unknown;
  bool is_event_time = false;             // its value is the timestamp of the row
  bool has_duplicate = false;             // SELECT has a second column of this name, so references are ambiguous
  std::optional<Identifier> origin = {};  // the table column whose value it has
  /// Of a window bound: adding these nanoseconds gives a time that later operators can order the rows by.
  std::optional<std::int64_t> time_shift = {};
};

struct Relation {
  std::vector<Column> columns;
  bool is_open = false;  // it also has the fields of input events, which are unknown until they arrive
};

}  // namespace varpulis::sql
