#pragma once
#include <cstdint>

namespace varpulis::catalog {

/// In place of the position of an event in a MatchRecord: the match had taken it before records were switched on, in a
/// run that was stored and goes on.
inline constexpr std::uint64_t unknown_position = UINT64_MAX;

}  // namespace varpulis::catalog
