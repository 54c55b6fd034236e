#pragma once
// What a worker and its coordinator tell each other. The worker asks: it registers, reports, and fetches its workload.
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/releases.h"
#include "cluster/scheduler.h"
#include "cluster/wire.h"
#include "hosting/worker_values.h"

namespace varpulis::cluster {

/// Where the calls of other machines reach a worker.
struct Endpoint {
  std::string url = {};
  Secret token = {};  // drawn at each start of the worker, and stored nowhere

  bool operator==(const Endpoint&) const = default;
};

struct Registration {
  std::string machine;
  Endpoint endpoint = {};
  std::uint64_t cores = 1, programs_max = 100;
  // Empty where a script registers.
  std::string disk = {};     // drawn when its state folder was made
  std::string cluster = {};  // to which that folder belongs; empty: none yet
  std::string release = {};
  std::string labels = {};  // `zone=a,gpu=yes`
  bool is_new_process = true;
  std::uint64_t feature_level = own_feature_level;
};

/// Where the states lie that survive their machines.
struct StorageAccess {
  std::vector<std::string> servers;              // URLs of NATS; an empty host is that of the coordinator
  std::string authority = {}, certificate = {};  // PEM, for the server that the coordinator runs
  Secret key = {};
  std::string checkpoints = {}, s3_url = {};  // a folder, or s3://BUCKET/PREFIX

  bool operator==(const StorageAccess&) const = default;
};

/// The answer to a registration.
struct Welcome {
  std::string cluster;
  std::int64_t report_interval = 5 * ns_per_s;
  std::string own_tenant = {};
  std::optional<StorageAccess> storage = {};  // none: states stay on the disks of their machines
  bool sends_probes = false;                  // the leader sends ProbeCall; earlier releases do not

  bool operator==(const Welcome&) const = default;
};

/// A file of the tenant that a program names, and the coordinator has.
struct ModelFile {
  std::string name, hash;
};

/// A program in the workload of a machine.
struct Task {
  enum class Wish : std::uint8_t {
    run,
    pause,  // with a last checkpoint
    rest,   // its tenant is closed, or it is arriving from another server or has moved to one
  };

  std::string program, name, owner, source;
  std::string state;  // tenancy::Placement::id
  bool is_replicated = false;
  std::uint64_t generation = 0;
  std::uint32_t number = 0;
  Wish wish = Wish::run;
  bool is_new_attempt = false;              // as in hosting::Runner::Start
  std::uint32_t leaves_as = 0;              // its number at the target of a move; 0: it stays
  std::optional<Endpoint> comes_from = {};  // it is on its way here; generation and number are those that it will have
  std::uint64_t proposal = 0;               // the number of a reload; 0: there is none
  std::string proposed_source = {};         // which takes over if it is `source` when the proposal is gone
  std::vector<ModelFile> models = {};
  std::uint32_t partitions = 1;           // as in hosting::Assignment
  std::uint32_t proposed_partitions = 0;  // part of the proposal; 0: unchanged
  bool has_stateful_tasks = false;
  bool awaits_backfill = false;
  std::vector<live::RouteSpec> routes = {};
  bool allows_increments = false;  // every registered worker can read incremental checkpoints
  bool is_independent = false, is_hashed = false;
  std::uint32_t readers = 0;
  std::uint32_t journal_stream = 0;
};

/// All that a machine ought to run.
struct Workload {
  std::string version = {};  // follows from the rest
  std::vector<Task> tasks = {};
  std::vector<std::string> followed = {};  // owners whose results have listeners
  bool is_stream_full = false;
  std::uint64_t term = 0;               // of the coordinator (etcd/etcd_store.h); 0: it is the only one
  std::optional<Welcome> welcome = {};  // as it is now: servers and certificates of JetStream change
};

struct TaskReport {
  enum class Phase : std::uint8_t {
    idle,     // it is paused, rests, or waits for the end of a move
    opening,  // its state is being fetched
    open,     // see `status`
    failed,   // it cannot be opened, and is tried again only on request
    spent,    // it goes on only under a higher generation
    arriving,
    arrived,  // all of its state is on the disk
    not_arrived,
  };

  std::string state;
  std::uint64_t generation = 0;
  std::uint32_t number = 0;
  Phase phase = Phase::idle;
  std::optional<hosting::Status> status = {};
  std::optional<Failure> failure = {};
  std::optional<hosting::Recovery> recovery = {};  // once it takes events
  std::vector<std::string> notes = {};             // of its pause
  std::uint64_t owner_generation = 0;              // that the journal has, where this one was too low
  std::int64_t journal_wait = 0;                   // ns for which entries have not been acknowledged, in whole seconds
  std::uint64_t prepared = 0, concluded = 0;       // proposals
  std::optional<Failure> reload_failure = {};      // of the latter
};

struct Report {
  Secret token;
  std::uint64_t sequence = 0;
  std::vector<TaskReport> tasks = {};
  std::map<std::string, std::uint64_t> events = {};  // metered here since the start, by tenant
  bool reaches_stream = false;
  bool is_short = false;                    // of disk or memory
  bool is_leaving = false;                  // it has closed its programs, and ends
  bool lacks_disk = false;                  // of the two
  bool serves_clients = false;              // earlier releases forward all requests to the leader
  std::vector<std::string> throttled = {};  // tenants that have used up their share
  /// After a failed heartbeat: the `events` of the last one that a leader acknowledged.
  std::optional<std::map<std::string, std::uint64_t>> acknowledged_events = {};
  std::vector<std::string> limited = {};  // tenants with events rejected or delayed since the last report
  bool is_disk_low = false;
};

/// What a tenant with a limit may take in on one machine.
struct Share {
  std::string tenant;
  std::uint64_t events_per_second = 0;  // 0: no limit
  std::string why_none = {};            // it may take nothing now
  std::uint64_t month_events = 0;       // of the whole cluster
  std::uint64_t reported_events = 0;    // the value of Report::events that month_events includes
};

/// The coordinator, as a worker reaches it. Errors: `not_found`, it does not know this process, which has to register.
class Uplink {
 public:
  virtual ~Uplink() = default;
  virtual void enrol(const Registration& registration, Done<Welcome> done) = 0;
  virtual void report(const std::string& machine, const Report& report, Done<std::vector<Share>> done) = 0;
  /// Answers when the workload has another version than `known`; after a while without one that it is still that.
  virtual void await_workload(const std::string& machine, const std::string& known,
                              Done<std::optional<Workload>> done) = 0;
};

auto members(Wire /*wire*/, A<Endpoint> auto& of) { return std::tie(of.url, of.token); }
auto members(Wire /*wire*/, A<StorageAccess> auto& of) {
  return std::tie(of.servers, of.authority, of.certificate, of.key, of.checkpoints, of.s3_url);
}
auto members(Wire /*wire*/, A<Welcome> auto& of) {
  return std::tie(of.cluster, of.report_interval, of.own_tenant, of.storage, of.sends_probes);
}
auto members(Wire /*wire*/, A<ModelFile> auto& of) { return std::tie(of.name, of.hash); }
auto members(Wire /*wire*/, A<Task> auto& of) {
  return std::tie(of.program, of.name, of.owner, of.source, of.state, of.is_replicated, of.generation, of.number,
                  of.wish, of.is_new_attempt, of.leaves_as, of.comes_from, of.proposal, of.proposed_source, of.models,
                  of.partitions, of.proposed_partitions, of.has_stateful_tasks, of.awaits_backfill, of.routes,
                  of.allows_increments, of.is_independent, of.is_hashed, of.readers, of.journal_stream);
}
auto members(Wire /*wire*/, A<Workload> auto& of) {
  return std::tie(of.version, of.tasks, of.followed, of.is_stream_full, of.term, of.welcome);
}
/// Without the message, which has its own place in a Status: earlier releases read only that.
auto members(Wire /*wire*/, A<hosting::Cause> auto& of) {
  return std::tie(of.code.position, of.worker, of.connector, of.limit_bytes);
}
auto members(Wire /*wire*/, A<hosting::Status> auto& of) {
  return std::tie(of.state, of.failure.message, of.is_taking_up, of.events, of.outputs, of.bad_records, of.streams,
                  of.stall.message, of.failure, of.stall, of.degradation.message, of.degradation);
}
auto members(Wire /*wire*/, A<hosting::Recovery> auto& of) {
  return std::tie(of.saved_events, of.journalled_events, of.damaged);
}
auto members(Wire /*wire*/, A<TaskReport> auto& of) {
  return std::tie(of.state, of.generation, of.number, of.phase, of.status, of.failure, of.recovery, of.notes,
                  of.owner_generation, of.journal_wait, of.prepared, of.concluded, of.reload_failure);
}
auto members(Wire /*wire*/, A<Report> auto& of) {
  return std::tie(of.token, of.sequence, of.tasks, of.events, of.reaches_stream, of.is_short, of.is_leaving,
                  of.lacks_disk, of.serves_clients, of.throttled, of.acknowledged_events, of.limited, of.is_disk_low);
}
auto members(Wire /*wire*/, A<Share> auto& of) {
  return std::tie(of.tenant, of.events_per_second, of.why_none, of.month_events, of.reported_events);
}

}  // namespace varpulis::cluster
