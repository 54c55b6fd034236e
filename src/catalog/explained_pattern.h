#pragma once
#include <string_view>

namespace varpulis::catalog {

/// The BoundCall::qualifier of a pattern that is compiled for explanations, so that a PatternObserver may watch it.
inline constexpr std::string_view explained_pattern = "explained";

}  // namespace varpulis::catalog
