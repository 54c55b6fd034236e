#pragma once
// Table rows as bytes, for sorting. The encoding never outlives the process.
#include "data/value.h"

namespace varpulis::codec {

void pack_cell(std::string& out, const data::Value& value);
/// Removes one cell from the front of `bytes`.
[[nodiscard]] data::Value unpack_cell(std::string_view& bytes);

}  // namespace varpulis::codec
