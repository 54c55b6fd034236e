#pragma once
// The columns of a table or of an intermediate result.
#include "sql/scalar.h"

namespace varpulis::sql {

struct Column {
  std::string name;  // of the field
  Type type = Type::unknown;
  bool is_event_time = false;  // its value is the timestamp of the row
};

struct Relation {
  std::vector<Column> columns;
  bool is_open = false;  // it also has the fields of input events, which are unknown until they arrive
};

}  // namespace varpulis::sql
