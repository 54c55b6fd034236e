#pragma once
// What handlers work with.
#include <atomic>

#include "hosting/work_queue.h"
#include "hosting/worker.h"
#include "server/audit.h"
#include "server/backups/backups.h"
#include "server/backups/restores.h"
#include "server/cluster/socket_relay.h"
#include "server/cluster/state_replication.h"
#include "server/component_health.h"
#include "server/connection_shares.h"
#include "server/console/console_files.h"
#include "server/console/live_overviews.h"
#include "server/global_programs.h"
#include "server/health/alert_eviction_log.h"
#include "server/health/history_store.h"
#include "server/health/sampler.h"
#include "server/known_numbers.h"
#include "server/measurements.h"
#include "server/moves/arrivals.h"
#include "server/partitions/autoscaler.h"
#include "server/partitions/source_tasks.h"
#include "server/partitions/task_gateway.h"
#include "server/partitions/time_keeper.h"
#include "server/programs.h"
#include "server/quota.h"
#include "server/request_reports.h"
#include "server/sign_in.h"
#include "server/sign_in_providers.h"
#include "tenancy/directory.h"

namespace varpulis::alerts {
class AlertStore;
}

namespace varpulis::server {

class Cluster;
class Editors;
class Trials;

class Services {
 public:
  /// All outlive this.
  Services(tenancy::Directory& given_directory, hosting::Worker& given_worker, const Compiler& compiler,
           const TenantFiles& tenant_files, Clock& given_clock, Quotas& given_quotas,
           const tenancy::Chance& given_chance, hosting::Gateway* given_gateway = nullptr)
      : directory(given_directory),
        decorated_worker(with_source_tasks(given_worker, given_directory)),
        worker(*decorated_worker),
        gateway(given_gateway == nullptr ? given_worker : *given_gateway, given_directory, compiler, given_clock),
        clock(given_clock),
        quotas(given_quotas),
        chance(given_chance),
        programs(given_directory, worker, compiler, tenant_files, given_clock, work, given_chance),
        global_programs(given_directory, given_worker, given_clock, programs, given_chance),
        reports(given_clock, random_word(given_chance)),
        move_parts{.directory = directory,
                   .worker = worker,
                   .compiler = compiler,
                   .programs = programs,
                   .detours = detours,
                   .network = peers,
                   .clock = clock,
                   .chance = chance,
                   .release = version,
                   .own_tenant = own_tenant,
                   .own_url = own_url,
                   .alert_store = alerts},
        backup_parts{.moves = move_parts,
                     .files = tenant_files,
                     .global_programs = global_programs,
                     .state = state,
                     .executable = executable,
                     .cluster = cluster,
                     .services = *this},
        started_at(clock.now()) {}

  /// Deploys the file of that name in `files`, in place of what ran by its name.
  void load_file(const std::string& tenant, const std::string& path,
                 std::function<void(const Result<Programs::Deployed>&)> done);

  [[nodiscard]] bool is_disk_full() const { return worker.shortage().disk.has_value(); }

  /// Writes a change for a call: refuses the call if that fails, else calls `then`, which must not wait.
  void change(const CallPtr& call, tenancy::Command command, std::function<void()> then);
  /// Waits until nothing is being done for a request any more, but by programs.
  void drain();

  /// The server is about to end: moves are called off or left to the next start, and so are backups and restores.
  void end_transfers();

  /// Does what is due by the clock. Now and then, on one thread. Gives sentences for the operator.
  [[nodiscard]] std::vector<std::string> look_after();

  tenancy::Directory& directory;
  std::unique_ptr<hosting::Worker> decorated_worker;
  hosting::Worker& worker;
  TaskGateway gateway;  // to `worker`, except on a cluster worker, where it also reaches the other workers
  Clock& clock;
  Quotas& quotas;
  const tenancy::Chance chance;
  std::string version;
  std::string state;       // the folder of what the server keeps, as an absolute path; empty: there is none
  std::string own_tenant;  // the one that every start makes sure of
  std::string executable;  // the path by which this program starts itself
  hosting::WorkQueue work{2};
  hosting::WorkQueue probing{1};  // so that health probes do not wait behind other work
  hosting::WorkQueue waiting{3};  // on a single server, in place of Cluster::waiting()
  Audit audit{work, clock};
  Programs programs;
  GlobalPrograms global_programs;
  KnownNumbers numbers{worker, clock};
  HealthSampler health_sampler{directory, numbers};
  HealthHistoryStore health_history{directory, numbers, clock};
  Autoscaler autoscaler{*this};
  TimeKeeper time_keeper{worker, directory, clock};
  ComponentHealth health;
  ConsoleFiles console;
  LiveOverviews live{*this};
  RequestReports reports;
  PeerNetwork peers{clock};
  Detours detours{gateway, peers, random_word(chance) + random_word(chance)};
  MoveParts move_parts;
  BackupParts backup_parts;
  Departures departures{move_parts};
  Arrivals arrivals{move_parts, departures};
  Backups backups{backup_parts};
  Restores restores{backup_parts};
  StateReplication replication;
  TenantRates tenant_rates;
  ConnectionCounts connections;
  std::atomic<std::size_t> sockets = 0;  // clients with a WebSocket
  std::function<std::vector<telemetry::ExportNumbers>()> exports = nullptr;  // what a collector of OpenTelemetry got; null: there is none
  std::int64_t started_at;
  std::string files;                    // the folder from which clients may have programs loaded; empty: none
  bool files_are_shared = false;        // by all tenants; else the server's own one has them
  SignIn* sign_in = nullptr;            // set before the first request, like the next ones
  SignInProviders* providers = nullptr;
  alerts::AlertStore* alerts = nullptr;
  Cluster* cluster = nullptr;            // null: the server is no coordinator
  node::HistoryTerm* history = nullptr;  // null: it is not one of several coordinators
  /// Set on a cluster worker. `done` gets the leader's reply.
  std::function<void(const RelayedMessage& message, std::function<void(Result<std::string>)> done)> relay_message;
  Trials* trials = nullptr;
  Editors* editors = nullptr;
  bool has_playground = false;          // clients without a key may try programs
  std::string public_url;               // how browsers reach the server, where that is known
  std::string own_url;                  // that, or else with the host that it listens at, or `localhost`
  std::string anonymous_tenant;         // of callers without a key; empty: they are refused
  std::string own_key;                  // its key that the server was started with; empty: there is none
  bool is_for_this_machine = false;     // serves local clients only, without a key
  std::atomic<bool> has_started = false;  // recovery has ended
  std::atomic<bool> is_ready = false;  // programs take events, though some may still recover, and it does not stop yet

 private:
  [[nodiscard]] static std::string random_word(const tenancy::Chance& chance);
  AlertEvictionLog alert_evictions_;
  std::int64_t looked_at_ = 0, saved_at_ = 0, connections_told_at_ = 0;
};

}  // namespace varpulis::server
