#pragma once
#include <string>
#include <string_view>

namespace varpulis::codec {

/// A text as a cell of RFC 4180.
void append_csv_cell(std::string& out, std::string_view text);

}  // namespace varpulis::codec
