#pragma once
#include <cstdint>
#include <string_view>

namespace varpulis::cluster {

/// Nodes announce a feature level, because builds with one release number can differ. Those that announce none have 0.
/// Level 1 adds independent tasks and further journal streams. Level 2 adds etcd rows that are stored in parts.
inline constexpr std::uint64_t tasks_feature_level = 1, row_parts_feature_level = 2, own_feature_level = 2;

/// Whether `0.10.0` is later than `0.9.1`.
[[nodiscard]] bool is_later_release(std::string_view one, std::string_view other);

}  // namespace varpulis::cluster
