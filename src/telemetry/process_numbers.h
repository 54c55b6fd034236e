#pragma once
// What is known of the process in which programs run, for metrics.
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/histogram.h"
#include "journal/journal.h"
#include "os/resources.h"
#include "telemetry/issue_labels.h"
#include "telemetry/request_counts.h"

namespace varpulis::telemetry {

struct TenantNumbers {
  std::string tenant_id;
  std::uint64_t events = 0;      // that its programs have taken since the process began
  double events_per_second = 0;  // of late
  std::uint64_t pipelines = 0;   // that run
  std::vector<IssueLabels> issues = {};
};

struct ConnectionNumbers {
  std::uint64_t busy = 0, most = 0;
  std::uint64_t closed = 0;                                              // while they were idle, for new ones
  std::vector<std::pair<std::string_view, std::uint64_t>> refused = {};  // by limit
};

/// Of the state folder.
struct DiskNumbers {
  std::uint64_t free_bytes = 0;
  bool is_full = false;
};

struct MemoryNumbers {
  std::uint64_t used_bytes = 0, limit_bytes = 0;
  std::uint64_t stopped_programs = 0;
};

/// What a server has beside its programs.
struct ServerNumbers {
  std::vector<TenantNumbers> tenants;  // each once
  std::uint64_t websocket_connections = 0;
  RequestCounts requests;
  std::optional<ConnectionNumbers> connections = {};  // none: they are not for this reader
  std::optional<DiskNumbers> disk = {};               // likewise, or nothing is kept
  std::optional<MemoryNumbers> memory = {};           // none: they are not for this reader
};

/// What went to a collector of OpenTelemetry.
struct ExportNumbers {
  std::string_view kind;      // traces, logs, metrics
  std::uint64_t sent = 0;     // records
  std::uint64_t dropped = 0;  // there was no room, or the collector did not want them
};

/// One journal serves all programs.
struct JournalNumbers {
  journal::Journal::Statistics statistics;
  std::optional<std::int64_t> sync_age;  // ns since it was last synced; none: it was not yet
};

struct WorkerNumbers {
  std::string id;
  std::string_view status;   // ready, unhealthy, draining
  std::int64_t silence = 0;  // ns
  std::uint64_t pipelines = 0, pipelines_max = 0;
  bool reaches_stream = false;
};

/// The stream of journals.
struct StreamNumbers {
  bool is_up = false;
  std::uint64_t bytes = 0, bytes_max = 0, restarts = 0;
  std::uint64_t replicas = 0, replicas_in_sync = 0;
};

/// What a coordinator knows of its cluster.
struct ClusterNumbers {
  struct Outcomes {
    Histogram successes, failures;  // seconds
  };
  Outcomes migrations, deployments;
  Histogram rounds;
  std::uint64_t groups = 0;
  std::uint64_t placements = 0, waiting = 0, unreplicated = 0;
  std::vector<WorkerNumbers> workers = {};
  std::optional<StreamNumbers> stream = {};  // none: the cluster has none
};

/// Of a coordinator among the others.
struct PeerNumbers {
  std::uint64_t role = 0;  // 0: it stands by; 1: it is about to lead; 2: it leads
  std::uint64_t term = 0, commit_index = 0, etcd_restarts = 0;
  std::vector<std::pair<std::string, bool>> coordinators = {};  // by name: whether it is well
  std::vector<std::pair<std::string_view, bool>> probes = {};   // by store: whether the probe succeeds
  std::optional<DiskNumbers> disk = {};                         // none: it has no state directory
};

struct ProcessNumbers {
  std::string version;
  std::chrono::steady_clock::time_point now;
  os::ProcessUsage usage;
  std::optional<JournalNumbers> journal = {};  // none: there is no journal
  std::vector<ExportNumbers> exports = {};
  std::optional<ServerNumbers> server = {};  // none: the process runs one program
  std::uint64_t clock_jumps = 0;
  std::optional<ClusterNumbers> cluster = {};  // none: it is no coordinator that leads
  std::optional<PeerNumbers> peers = {};       // none: it is no coordinator
};

}  // namespace varpulis::telemetry
