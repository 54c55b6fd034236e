#pragma once
#include <string_view>

namespace varpulis::client {

/// Set on a Kafka source that continues a backfill. It is no identifier, so a program cannot set it.
inline constexpr std::string_view after_backfill_setting = "(after backfill)";

}  // namespace varpulis::client
