#pragma once
#include <string_view>

namespace varpulis::catalog {

/// In the state key of a window that stores its rows because the arguments of its aggregates read its bounds. Earlier
/// releases stored aggregates for the same program.
inline constexpr std::string_view deferred_arguments_mark = " (aggregates read its bounds)";

}  // namespace varpulis::catalog
