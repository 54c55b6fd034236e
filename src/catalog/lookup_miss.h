#pragma once
#include <string_view>

namespace varpulis::catalog {

/// The LookupAnswer::cause with which a service that works reports that it has no record for the key.
inline constexpr std::string_view key_not_found = "key not found";

}  // namespace varpulis::catalog
