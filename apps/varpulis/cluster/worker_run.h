#pragma once
// One `varpulis server --coordinator URL`: it runs what the coordinator places on it, and keeps no directory.
#include "apps/varpulis/server/server_settings.h"
#include "apps/varpulis/server/server_telemetry.h"
#include "cluster/routes/route_network.h"
#include "cluster/tasks/task_client.h"
#include "cluster/tasks/task_service.h"
#include "cluster/threads.h"
#include "cluster/transport/http_link.h"
#include "cluster/worker/alert_relay.h"
#include "cluster/worker/allowances.h"
#include "hosting/host.h"
#include "hosting/local_worker.h"
#include "library/run_clock.h"
#include "live/input_watch.h"
#include "node/nats/cluster_storage.h"
#include "server/cluster/data_path.h"
#include "server/cluster/worker_front.h"

namespace varpulis::app {

class WorkerRun {
 public:
  /// Both outlive the run. `id`: empty, or what it was called in the run before.
  WorkerRun(const Invocation& invocation, Session& session, std::string folder, std::string id);
  ~WorkerRun();
  WorkerRun(const WorkerRun&) = delete;
  WorkerRun& operator=(const WorkerRun&) = delete;

  /// Gives the exit code. None: its coordinator kept nothing and has been started anew, and this folder is of no use any more.
  [[nodiscard]] std::optional<int> go();
  /// After go() has given none: a backup has been restored instead, and the worker begins anew in this folder.
  [[nodiscard]] bool is_restored() const { return is_restored_; }
  [[nodiscard]] const std::string& id() const { return id_; }

 private:
  [[nodiscard]] Result<void> open();
  [[nodiscard]] Result<void> open_ledger();
  [[nodiscard]] Result<void> open_host(bool is_local);
  [[nodiscard]] Result<void> open_fronts();
  void follow_coordinators();
  /// Tries until the coordinator answers. Errors: it refuses; `cancelled`, the worker is stopped.
  [[nodiscard]] Result<cluster::Welcome> enrol(const cluster::Registration& registration);
  [[nodiscard]] Result<void> join();
  [[nodiscard]] Result<void> open_storage(const cluster::Welcome& welcome);
  [[nodiscard]] Result<void> fetch_models(const cluster::Task& task);
  [[nodiscard]] Result<void> open_data_path(const cluster::CallService& calls, const cluster::Endpoint& own);
  void open_tasks();
  void greet();
  void look_after();
  [[nodiscard]] int close();
  void tell(std::string_view text, telemetry::LogLevel level = telemetry::LogLevel::warn);

  const Invocation& invocation_;
  Session& session_;
  const std::string folder_;
  const Secret key_, token_;
  std::string id_, own_tenant_;
  std::string coordinator_;         // the URL to which the front passes requests on
  std::vector<std::string> named_;  // the coordinators, as in the ledger
  RunClock clock_;                  // for waiting until the worker is stopped
  std::atomic<bool> never_ = false, is_orphan_ = false, is_restored_ = false;
  RunClock program_clock_;
  // Each outlives those behind it.
  net::Loop loop_;
  std::unique_ptr<ServerTelemetry> telemetry_;
  std::optional<SettingsWatch> settings_watch_;
  cluster::Threads threads_{program_clock_};
  cluster::HttpPool pool_;
  cluster::HttpLink link_{pool_};
  cluster::HttpUplink uplink_;
  cluster::AlertRelay alerts_{threads_};
  std::unique_ptr<node::ClusterStorage> storage_;
  std::unique_ptr<cluster::Ledger> ledger_;
  cluster::Allowances allowances_;
  live::InputWatch leader_watch_;
  std::optional<cluster::RouteNetwork> routes_;
  const server::TenantFiles files_;
  std::optional<server::Compiler> compiler_;
  cluster::RoutingTable routing_table_;
  std::optional<cluster::TaskClient> task_client_;
  std::unique_ptr<hosting::Host> host_;
  std::optional<cluster::TaskService> task_service_;
  std::unique_ptr<hosting::LocalWorker> worker_;
  std::optional<cluster::WorkerParts> parts_;
  std::optional<cluster::ResultRelay> relay_;
  std::optional<cluster::Agent> agent_;
  std::atomic<cluster::Agent*> started_agent_ = nullptr;  // for the threads of programs
  std::optional<cluster::ResultExchange> exchange_;
  std::optional<cluster::CallService> calls_;
  std::unique_ptr<server::DataPath> data_path_;
  std::unique_ptr<server::WorkerFront> front_, probes_;
};

}  // namespace varpulis::app
