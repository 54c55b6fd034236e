#pragma once
#include <string_view>

namespace varpulis::cluster {

/// Whether `0.10.0` is later than `0.9.1`.
[[nodiscard]] bool is_later_release(std::string_view one, std::string_view other);

}  // namespace varpulis::cluster
