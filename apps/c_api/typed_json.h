#pragma once
// JSON that preserves timestamps, durations and non-finite floats; varpulis_c.h defines it.
#include "base/json_writer.h"
#include "codec/format.h"
#include "data/value.h"

namespace varpulis::c_api {

[[nodiscard]] std::string typed_json(const data::Value& value);
[[nodiscard]] JsonObject typed_json_object(const data::Map& members);

/// One object per line. Like the row of a table, it has no envelope, and its strings are never converted.
[[nodiscard]] const codec::FormatDescriptor& typed_json_format();

}  // namespace varpulis::c_api
