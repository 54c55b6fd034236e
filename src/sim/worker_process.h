#pragma once
// One start of a worker: the real agent and ledger, over a simulated runner.
#include "cluster/calls.h"
#include "cluster/worker/agent.h"
#include "cluster/worker/alert_relay.h"
#include "live/input_watch.h"
#include "sim/coordinator_process.h"
#include "sim/runner.h"

namespace varpulis::sim {

class WorkerProcess final : cluster::Uplink {
 public:
  /// `token`: one that no other process has had.
  WorkerProcess(Site& site, const std::string& machine, StateFolder& folder, std::string token);

  /// `loses_power`: and with it what was not synced.
  void crash(bool loses_power);
  /// As on SIGTERM. It is dead a little later.
  void stop();
  /// Until the process ends, it saves no checkpoint, and its pipelines may stop in any step.
  void limit_memory() { lacks_memory_ = true; }
  void serve(std::string_view name, std::string_view bytes, const cluster::Done<std::string>& reply);

  [[nodiscard]] Process& process() { return process_; }
  [[nodiscard]] const cluster::Endpoint& endpoint() const { return endpoint_; }
  [[nodiscard]] const WorkerTasks& tasks() const { return tasks_; }
  [[nodiscard]] bool ends() const { return ends_; }
  [[nodiscard]] bool lacks_memory() const { return lacks_memory_; }
  [[nodiscard]] bool has_queued_alerts() const { return alerts_.queue().acknowledged() < alerts_.queue().added(); }
  /// The coordinator whose answer with a workload it waits for; empty: none.
  [[nodiscard]] const std::string& listens_to() const { return listens_to_; }
  /// Null: it has not come so far.
  [[nodiscard]] Runner* runner() { return runner_ ? &*runner_ : nullptr; }
  [[nodiscard]] const cluster::Ledger* ledger() const { return ledger_.get(); }

 private:
  void enrol(const cluster::Registration& registration, cluster::Done<cluster::Welcome> done) override;
  void report(const std::string& machine, const cluster::Report& report,
              cluster::Done<std::vector<cluster::Share>> done) override;
  void await_workload(const std::string& machine, const std::string& known,
                      cluster::Done<std::optional<cluster::Workload>> done) override;
  template <typename T, typename Serve>
  void ask_coordinator(Serve serve, cluster::Done<T> done, std::int64_t timeout = Network::default_timeout);

  void send_alerts(const std::vector<hosting::Alerts>& batches, cluster::Done<void> done);

  void live();
  [[nodiscard]] Result<void> open_folder();
  [[nodiscard]] Result<void> start_agent();
  void take(const cluster::TakeCall& call, const cluster::Done<cluster::TakeCall::Answer>& done);

  Site& site_;
  StateFolder& folder_;
  Process process_;
  const cluster::Endpoint endpoint_;
  const std::shared_ptr<cluster::Signal> ending_;
  bool ends_ = false, lacks_memory_ = false;
  cluster::AlertRelay alerts_;
  Connections connections_;
  WorkerTasks tasks_;
  Gateway gateway_;
  std::string listens_to_;
  live::InputWatch leader_watch_;
  const std::unique_ptr<journal::Disk> disk_;
  std::unique_ptr<journal::Journal> journal_;
  std::optional<journal::SharedJournal> shared_;
  std::unique_ptr<cluster::Ledger> ledger_;
  std::optional<Runner> runner_;
  std::optional<cluster::WorkerParts> parts_;
  std::optional<cluster::Agent> agent_;
};

}  // namespace varpulis::sim
