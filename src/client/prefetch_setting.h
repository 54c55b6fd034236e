#pragma once
#include <string_view>

namespace varpulis::client {

/// The bytes that a source may use for messages that it fetches in advance. It is no identifier, so a program cannot set it.
inline constexpr std::string_view prefetch_setting = "(prefetch)";

}  // namespace varpulis::client
