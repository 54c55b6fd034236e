#pragma once
#include <string_view>

namespace varpulis::data {

/// The internal field in which line formats keep the unparsed line for `event_text()`.
inline constexpr std::string_view raw_line_field = "#raw_line";

}  // namespace varpulis::data
