#pragma once
// The numbers of programs, tenants and the server itself, for Prometheus and OpenTelemetry.
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "hosting/worker_values.h"
#include "telemetry/process_numbers.h"
#include "telemetry/program_numbers.h"

namespace varpulis::server {

class Services;

struct Measurements {
  std::vector<telemetry::ProgramNumbers> programs;  // in a lasting order
  telemetry::ProcessNumbers process;
};
/// `tenant`: whose programs; empty: all, and what the server has beside them. Waits for programs as KnownNumbers does.
[[nodiscard]] Measurements measure(Services& services, std::string_view tenant);

/// Journal, disk and memory of a process that runs programs, which has its `server`.
void add_machine(telemetry::ProcessNumbers& process, const hosting::WorkerNumbers& worker, std::int64_t now);

/// How many events tenants take in a second, by what was counted at an earlier call. Any thread.
class TenantRates {
 public:
  static constexpr std::int64_t least_interval = 5 * ns_per_s;  // between two counts

  /// `events`: all that were counted so far.
  [[nodiscard]] double rate(const std::string& tenant, std::uint64_t events, std::int64_t now);

 private:
  struct Counted {
    std::uint64_t events = 0;
    std::int64_t at = 0;
    double rate = 0;
  };
  Mutex mutex_;
  std::map<std::string, Counted, std::less<>> tenants_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::server
