#pragma once
// One start of a coordinator. The only one leads all the time; one of three stands by until it is elected.
#include "sim/candidate.h"
#include "sim/leader.h"

namespace varpulis::sim {

class CoordinatorProcess {
 public:
  struct Options {
    bool has_storage = true;
    std::string run;  // a word that no other process has had
  };
  CoordinatorProcess(Site& site, const std::string& machine, Options options);

  void crash();
  /// As on SIGTERM. It is dead a little later.
  void stop();
  [[nodiscard]] bool ends() const { return ends_; }
  [[nodiscard]] Process& process() { return process_; }
  /// Null: it stands by.
  [[nodiscard]] Leader* leader() const;
  /// To which it passes requests on; null: it knows none.
  [[nodiscard]] CoordinatorProcess* known_leader() const;

 private:
  void lead(cluster::OpenedStore opened);

  Site& site_;
  const Options options_;
  Process process_;
  bool ends_ = false;
  std::optional<Candidate> candidate_;
  std::vector<std::unique_ptr<Leader>> terms_;
};

/// The way of a worker or a client to the leader: by one of the coordinators, and after a failure by the next one.
class Gateway {
 public:
  Gateway(Site& site, Process& process)
      : site_(site), process_(process), turn_(site.world.below(site.coordinator_machines.size())) {}

  /// The one that is asked next.
  [[nodiscard]] const std::string& machine() const {
    return site_.coordinator_machines[turn_ % site_.coordinator_machines.size()];
  }

  template <typename T>
  void ask(std::function<void(Leader& leader, const cluster::Done<T>& reply)> serve, cluster::Done<T> done,
           std::int64_t timeout = Network::default_timeout, std::size_t bytes = 0) {
    const auto answer = [serve = std::move(serve)](CoordinatorProcess& asked, const cluster::Done<T>& reply) {
      if (asked.leader() != nullptr) serve(*asked.leader(), reply);
      else reply(Error(ErrorCode::unavailable, "not the leader"));
    };
    CoordinatorProcess* const first = site_.coordinators.at(machine());
    site_.network.ask<T>(
        {.from = process_, .to = &first->process(), .patience = timeout, .bytes = bytes},
        [&site = site_, first, answer](const cluster::Done<T>& reply) {
          CoordinatorProcess* const next = first->leader() != nullptr ? nullptr : first->known_leader();
          if (next == nullptr) return answer(*first, reply);
          site.world.count("requests passed on to the leader");
          site.network.ask<T>(
              {.from = first->process(), .to = &next->process()},
              [next, answer](const cluster::Done<T>& back) { answer(*next, back); }, reply);
        },
        [this, turn = turn_, done = std::move(done)](Result<T> given) {
          if (!given && given.error().code() != ErrorCode::not_found && turn == turn_) ++turn_;
          done(std::move(given));
        });
  }

 private:
  Site& site_;
  Process& process_;
  std::size_t turn_;
};

}  // namespace varpulis::sim
