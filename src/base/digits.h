#pragma once
// Whole numbers as people read them.
#include <cstdint>
#include <string>

namespace varpulis {

/// 1,234,567
[[nodiscard]] std::string grouped(std::uint64_t number);

}  // namespace varpulis
