#include "apps/varpulis/server/server_limits.h"

#include <algorithm>

#include "os/memory.h"
#include "os/resources.h"
#include "server/connection_shares.h"

namespace varpulis::app {
namespace {

std::uint64_t number_or(const Invocation& invocation, std::string_view option, std::uint64_t otherwise) {
  return invocation.has(option) ? static_cast<std::uint64_t>(invocation.integer(option)) : otherwise;
}

Option limit(std::string_view name, std::string_view value_name, std::string_view variable, std::int64_t least,
             std::string_view summary, std::int64_t most = 100'000'000) {
  return integer_option(name, value_name, summary).within(least, most).or_variable(variable);
}

}  // namespace

std::vector<Option> limit_options() {
  return {
      limit("max-memory", "MB", "VARPULIS_MAX_MEMORY", 32,
            "Memory limit of the server, which stops the largest pipelines before reaching it. Default: the cgroup "
            "limit or the host's memory"),
      limit("max-tenant-memory", "MB", "VARPULIS_MAX_TENANT_MEMORY", 1,
            "Memory limit for the state of all pipelines of one tenant. Default: half of --max-memory"),
      limit("max-program-memory", "MB", "VARPULIS_MAX_PROGRAM_MEMORY", 1,
            "Memory limit for the state of one pipeline. Default: one sixth of --max-memory, at most 1024"),
      limit("alert-retention-days", "DAYS", "VARPULIS_ALERT_RETENTION_DAYS", 0,
            "Retention period for alerts and their events; 0 disables alert storage, which speeds up patterns", 36'500)
          .or_default("30"),
      limit(
          "max-alerts", "MB", "VARPULIS_MAX_ALERTS", 1,
          "Storage limit for the alerts of one tenant, above which the least important are evicted. At most 16 without "
          "--state-dir")
          .or_default("256"),
      limit("max-recording", "MB", "VARPULIS_MAX_RECORDING", 0,
            "Memory per pipeline for recording recent events, on which rules can be tested; 0 disables recording")
          .or_default("16"),
      limit("max-connections", "N", "VARPULIS_MAX_CONNECTIONS", 16,
            "Maximum number of concurrent connections, one eighth of which is reserved for probes and administrators. "
            "Default: half of the open "
            "file limit, at most 16384"),
      limit("max-connections-per-key", "N", "VARPULIS_MAX_CONNECTIONS_PER_KEY", 1,
            "Maximum number of in-flight requests per API key; the limit per tenant is twice this value. Default: one "
            "quarter of --max-connections"),
      limit("max-connections-per-address", "N", "VARPULIS_MAX_CONNECTIONS_PER_ADDRESS", 1,
            "Maximum number of in-flight requests per client address. Default: three quarters of --max-connections"),
  };
}

hosting::MemoryLimits memory_limits_of(const Invocation& invocation) {
  const auto bytes_or = [&](std::string_view option, std::uint64_t otherwise) { return invocation.has(option) ? number_or(invocation, option, 0) << 20U : otherwise; };
  hosting::MemoryLimits limits{.server = bytes_or("max-memory", os::memory_limit())};
  limits.tenant = bytes_or("max-tenant-memory", limits.server / 2);
  // Saving, loading and reloading a state take a multiple of it.
  limits.program = bytes_or("max-program-memory", std::min(limits.server / 6, limits.program));
  return limits;
}

Result<server::ConnectionShares::Limits> connection_limits_of(const Invocation& invocation) {
  constexpr std::size_t usual_max = 16'384;
  // Programs need the other half: for connectors, journal and checkpoints.
  const std::size_t possible = std::max<std::size_t>(os::raise_open_file_limit().value_or(1'024) / 2, 4);
  server::ConnectionShares::Limits limits{.all =
                                              number_or(invocation, "max-connections", std::min(possible, usual_max))};
  if (limits.all > possible) {
    return Error(ErrorCode::invalid_argument, fmt::format("--max-connections is too high: the open file limit allows "
                                                          "only {} connections. Hint: lower the value, or raise "
                                                          "`ulimit -Hn` (LimitNOFILE in systemd) to {}",
                                                          possible, 2 * limits.all));
  }
  limits.of_key = number_or(invocation, "max-connections-per-key", limits.of_key);
  limits.of_address = number_or(invocation, "max-connections-per-address", limits.of_address);
  // A body is in memory several times while it is read.
  limits.body_bytes = memory_limits_of(invocation).server / 16;
  return limits;
}

}  // namespace varpulis::app
