#pragma once
#include <cstdint>

namespace varpulis::hosting {

/// From Worker::count_letters() for a pipeline whose worker has not answered.
inline constexpr std::uint64_t unknown_count = UINT64_MAX;

}  // namespace varpulis::hosting
