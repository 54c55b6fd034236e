#pragma once
#include <string_view>

namespace varpulis::runtime {

/// Part of every warning of KeyChecker. These quote no event data, so a server may write them to its log.
inline constexpr std::string_view different_keys_phrase = "they are different keys even if their digits are equal";

}  // namespace varpulis::runtime
