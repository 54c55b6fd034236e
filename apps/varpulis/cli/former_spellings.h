#pragma once
// Released spellings that the parser still accepts. Help, completions and the manual show only the current ones.
#include <array>
#include <string_view>

namespace varpulis::app {

struct FormerSpelling {
  std::string_view former;
  std::string_view current;
};

inline constexpr auto former_options = std::to_array<FormerSpelling>({
    {"alert-days", "alert-retention-days"},
    {"certificate-life", "certificate-ttl"},
    {"clock-per", "clock-key"},
    {"equal-times", "tie-order"},
    {"forget", "remove"},
    {"history-wait", "history-sync-timeout"},
    {"keep", "retention"},
    {"lease-time", "lease-duration"},
    {"matches-max", "max-matches"},
    {"paced", "realtime"},
    {"share", "fraction"},
    {"state-max", "max-state-memory"},
    {"take-back", "reclaim"},
});

inline constexpr auto former_variables = std::to_array<FormerSpelling>({
    {"VARPULIS_ALERT_DAYS", "VARPULIS_ALERT_RETENTION_DAYS"},
    {"VARPULIS_CERTIFICATE_LIFE", "VARPULIS_CERTIFICATE_TTL"},
    {"VARPULIS_LEASE_TIME", "VARPULIS_LEASE_DURATION"},
});

/// Choices of a command's first argument.
inline constexpr auto former_actions = std::to_array<FormerSpelling>({{"forget", "remove-worker"}});

}  // namespace varpulis::app
