#pragma once
// Identifiers of packets as a short text, `3-7,9`: brokers mostly count them up.
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace varpulis::mqtt {

/// `ids` ascend.
[[nodiscard]] std::string ranges_of_ids(std::span<const std::uint16_t> ids);
/// The reverse, up to the first thing that is no such range.
[[nodiscard]] std::vector<std::uint16_t> ids_of_ranges(std::string_view text);

}  // namespace varpulis::mqtt
