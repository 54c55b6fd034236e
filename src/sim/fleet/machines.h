#pragma once
// The machines of a fleet: real coordinators with their default times, and workers that only say what they would run.
#include "cluster/coordinator/coordinator.h"
#include "sim/candidate.h"
#include "sim/directories.h"
#include "sim/fleet/metered.h"
#include "sim/key_server.h"

namespace varpulis::sim {

class FleetCoordinator;

/// What they share, and what is noted about them.
struct FleetSite {
  World& world;
  ProcessorTime processor_time;
  cluster::EtcdStoreOptions store;
  Network network{world};
  /// As a real one was measured: 144 small changes in a second, and 100 MB read in 3 s.
  KeyServer keys{
      world, network, {.operations_max = store.operations_max, .write_time = 7 * ns_per_ms, .ns_per_byte = 30}};
  FleetCoordinator* leader = nullptr;  // the last one; it may be dead

  std::int64_t elected_at = 0;            // the true time at which the last term began
  std::vector<std::int64_t> rounds = {};  // the processor's time for each
  std::uint64_t reports = 0, workloads = 0, workload_bytes = 0, tasks_given = 0;
  std::int64_t hearing_time = 0;  // of the processor, for all reports
};

class FleetCoordinator {
 public:
  FleetCoordinator(FleetSite& site, const std::string& machine);

  void crash();
  [[nodiscard]] Process& process() { return process_; }
  [[nodiscard]] Metered& scheduler() { return scheduler_; }
  /// Once it has led.
  [[nodiscard]] cluster::Coordinator& coordinator() { return terms_.back()->coordinator; }

 private:
  /// Only probes are sent, and their way is not simulated: a lost worker is detected by its missing heartbeats.
  struct AnsweringLink final : cluster::Link {
    void send(const cluster::Endpoint& /*worker*/, std::string_view /*name*/, std::string /*bytes*/,
              cluster::Done<std::string> done) override {
      done(std::string());
    }
  };
  struct Term {
    AnsweringLink link;
    std::unique_ptr<StoredDirectory> directory;
    cluster::Coordinator coordinator;

    Term(std::unique_ptr<StoredDirectory> own, Metered& scheduler, cluster::Coordinator::Options options)
        : directory(std::move(own)), coordinator(*directory, scheduler, link, std::move(options)) {}
  };
  void lead(cluster::OpenedStore opened);

  FleetSite& site_;
  Process process_;
  Metered scheduler_;
  Candidate candidate_;
  std::vector<std::unique_ptr<Term>> terms_;
};

/// It asks as cluster::Agent does. The programs of its first workload run at once, later ones start one by one.
class FleetWorker {
 public:
  static constexpr std::size_t starts_per_second = 40;

  FleetWorker(FleetSite& site, cluster::Registration registration);

  [[nodiscard]] Process& process() { return process_; }
  /// It has the workload of that term, and has reported it.
  [[nodiscard]] bool is_in_step(std::uint64_t term) const { return term_ == term && !has_news_; }
  [[nodiscard]] const cluster::Report& report() const { return report_; }

 private:
  template <typename T>
  void ask(std::int64_t patience, std::function<void(FleetCoordinator&, const cluster::Done<T>&)> serve,
           cluster::Done<T> done);
  void tick();
  void send_report();
  void enrol();
  void listen();
  void take(const cluster::Workload& workload);

  FleetSite& site_;
  const cluster::Registration registration_;
  Process process_;
  cluster::Report report_;
  std::string known_;
  std::uint64_t term_ = 0;
  std::int64_t report_due_ = 0;
  bool has_news_ = true, is_reporting_ = false, is_starting_ = false;
};

}  // namespace varpulis::sim
