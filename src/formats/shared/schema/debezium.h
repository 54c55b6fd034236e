#pragma once
// Debezium's change event envelope.
#include "base/result.h"
#include "data/value.h"

namespace varpulis::schema {

struct Change {
  data::Map fields;  // the row after the change, or the deleted row, with `_op`, `_before` and `_source`
  data::Value time;  // of the change in the database; may be missing
};

[[nodiscard]] Result<Change> debezium_change(const data::Value& message);

}  // namespace varpulis::schema
