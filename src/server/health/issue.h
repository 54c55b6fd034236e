#pragma once
// One reason why a pipeline or tenant is not healthy.
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hosting/cause.h"

namespace varpulis::server {

/// The worst last. `inactive`: nothing is supposed to run.
enum class HealthLevel : std::uint8_t { inactive, ok, unknown, warning, critical };
[[nodiscard]] std::string_view name(HealthLevel level);

struct HealthIssue {
  HealthLevel level = HealthLevel::warning;
  hosting::Cause cause = {};
  // Parameters; empty or 0 where the code has none.
  std::string stream = {}, event_type = {};
  std::string_view counter = {};  // the name of a catalog::Counter
  std::uint64_t count = 0, total = 0;
  std::int64_t since = 0;  // as Clock::date()
  std::string split = {};
  std::int64_t blocking_ns = 0;
  bool is_wait_expired = false;
  std::uint64_t delay_ns = 0;
  std::vector<std::string> streams = {}, event_types = {};
  std::string key = {};
  std::uint64_t ahead_ns = 0;
};

[[nodiscard]] HealthLevel worst_level(std::span<const HealthIssue> issues, HealthLevel at_least);

/// Rounded down to one unit: 12 s, 3 min, 4 h, 2 d.
[[nodiscard]] std::string lasting(std::int64_t ns);

}  // namespace varpulis::server
