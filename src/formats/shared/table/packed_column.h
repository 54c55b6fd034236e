#pragma once
#include <string>

#include "data/column.h"

namespace varpulis::codec {

/// Appends `count` rows, at least one, in a form that only this process can read.
void pack_column(std::string& out, const data::Column& column, std::size_t begin, std::size_t count);
/// Removes them from the front of `bytes`. The result owns its memory.
[[nodiscard]] data::ColumnPtr unpack_column(std::string_view& bytes, std::size_t count);

}  // namespace varpulis::codec
