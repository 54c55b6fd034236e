#pragma once
// A whole cluster, with all that can be done to it. Scenarios and chaos.h drive it.
#include "sim/clients.h"
#include "sim/coordinator_process.h"
#include "sim/other_sides.h"
#include "sim/shop.h"
#include "sim/worker_process.h"

namespace varpulis::sim {

struct Outcome {
  std::vector<std::string> violations;
  Counts counts;
  std::string trace;  // empty unless it was asked for
};

/// One at a time. Nothing of it is called on a fiber, but for the faults, which a trap may call.
class Simulation {
 public:
  struct Options {
    std::size_t workers = 3;  // w1, w2, ...
    bool has_storage = true;
    std::size_t coordinators = 1;  // c1, c2, ...; more than one have their directory in etcd
    std::size_t operations_max = 128, bytes_max = std::size_t{1} << 20U;  // as in cluster::EtcdStoreOptions
  };
  /// All machines start. `world` and `plans` outlive it.
  Simulation(World& world, Plans& plans, const Options& options);

  struct Deployment {
    std::string program;
    bool is_replicated = true;
    bool writes_to_table = true;  // as in Receiver
    std::uint32_t partitions = 1;
  };
  void deploy(const Deployment& deployment);
  /// Deploys a pipeline that programs() does not list. The caller checks its rows.
  void deploy_unchecked(const Deployment& deployment, std::string source);
  /// Deploys the pipeline of shop.h, which programs() does not list, and starts its producer.
  void open_shop(bool is_replicated, std::uint32_t partitions = 1);
  /// Has `work` done on a thread of the leader, unless there is none.
  void operate(std::function<void(Leader& coordinator)> work);
  void write(tenancy::Command command);
  /// Again and again, until a leader has written or refused it.
  void insist(const tenancy::Command& command);
  void set_paused(const std::string& program, bool is_paused);

  // Of workers and coordinators.
  /// Unless it runs. One that is stopping is killed first.
  void start(const std::string& machine);
  void crash(const std::string& machine, bool loses_power);
  [[nodiscard]] Process& process_of(const std::string& machine) const;
  /// Both ways.
  void part(const std::string& one, const std::string& other);
  /// Parts the worker from the other coordinators, and runs until it waits for a workload of this one.
  void lure(const std::string& worker, const std::string& coordinator);
  void set_disk_full(const std::string& worker, bool is_full);
  /// At 80 %: the coordinator tells the workers.
  void set_stream_nearly_full(bool is_full);

  void run_for(std::int64_t time);
  /// False: it has not come about within some minutes.
  bool run_until(const std::function<bool()>& is_done);
  void end_faults();
  /// Ends all faults, lets all settle, checks what has come out, and ends all processes. It must be called.
  [[nodiscard]] Outcome finish();

  [[nodiscard]] World& world() const { return site_.world; }
  [[nodiscard]] Site& site() { return site_; }
  [[nodiscard]] Clients& clients() { return clients_; }
  [[nodiscard]] PartitionedLog& log() { return others_.log(); }
  [[nodiscard]] Receiver& receiver_of(const std::string& program);
  [[nodiscard]] const std::vector<std::string>& workers() const { return workers_; }
  [[nodiscard]] const std::vector<std::string>& coordinators() const { return site_.coordinator_machines; }
  /// The machine of the last term.
  [[nodiscard]] const std::string& leading() const { return site_.leader->process().machine(); }
  [[nodiscard]] const std::vector<std::string>& programs() const { return programs_; }
  [[nodiscard]] std::shared_ptr<const tenancy::Placement> placement_of(const std::string& program) const;
  /// Whether it takes events on that machine.
  [[nodiscard]] bool runs_on(const std::string& program, const std::string& worker) const;
  /// finish() has begun, and no fault is to strike any more.
  [[nodiscard]] bool is_settling() const { return is_settling_; }

 private:
  void open_etcd(const Options& options);
  [[nodiscard]] bool is_coordinator(const std::string& machine) const { return !folders_.contains(machine); }
  void write_at_once(const tenancy::Command& command);
  // settling.cpp
  /// Empty: it runs where the directory says, and no other machine has anything of it.
  [[nodiscard]] std::string unrest_of(const std::string& program) const;
  [[nodiscard]] bool settle();
  [[nodiscard]] std::vector<std::string> stored_alerts(const std::string& program);
  [[nodiscard]] std::vector<std::string> dead_letters(const std::string& program);
  void check_shop();
  void remove_programs();
  void end_processes();

  Site site_;
  const bool has_storage_;
  OtherSides others_;
  std::map<std::string, StateFolder> folders_;
  std::vector<std::string> workers_, programs_;
  std::vector<std::unique_ptr<CoordinatorProcess>> coordinators_;  // all that have been started
  std::vector<std::unique_ptr<WorkerProcess>> worker_processes_;   // likewise
  Clients clients_;
  std::optional<Shop> shop_;
  bool is_settling_ = false;
};

}  // namespace varpulis::sim
