#include "sim/coordinator_process.h"

#include "sim/directories.h"

namespace varpulis::sim {
namespace {

void count_placement(World& world, const tenancy::Command& command, const tenancy::Placement& before) {
  if (const auto* const end = std::get_if<tenancy::EndMove>(&command))
    world.count(!end->has_moved ? "moves aborted" : before.is_replicated ? "moves, replicated" : "moves, on disks");
  if (const auto* const place = std::get_if<tenancy::Place>(&command); place != nullptr && before.generation > 0)
    world.count(place->machine == before.machine ? "starts on the same machine" : "takeovers by another machine");
}

Watch placement_watch(Process& process) {
  return [&process](const tenancy::Command& command, const std::vector<tenancy::Change>& changes,
                    const tenancy::Contents& contents) {
    for (const tenancy::Change& change : changes) {
      const auto* const after = std::get_if<std::shared_ptr<const tenancy::Placement>>(&change);
      const auto before = after != nullptr ? contents.placements.find((*after)->id) : nullptr;
      if (!before) continue;
      count_placement(process.world(), command, *before);
      process.world().trace(process.machine(), "{} is on {} as generation {}, number {}{}{}", before->program,
                            (*after)->machine, (*after)->generation, (*after)->number,
                            (*after)->target.empty() ? "" : ", and moves to ", (*after)->target);
    }
  };
}

}  // namespace

CoordinatorProcess::CoordinatorProcess(Site& site, const std::string& machine, Options options)
    : site_(site), options_(std::move(options)), process_(site.world, machine) {
  if (site.etcd) {
    cluster::EtcdStoreOptions store = site.etcd->store;
    store.process = options_.run;
    // A firewall that rejects packets makes a live leader look dead.
    const auto is_closed = [&site, machine](const std::string& url) {
      const auto found = site.coordinators.find(url);
      return found != site.coordinators.end() &&
             (found->second->process().is_dead() || site.network.is_cut(machine, url));
    };
    candidate_.emplace(process_, site.etcd->keys.connect(process_),
                       Candidate::Options{.name = machine,
                                          .store = std::move(store),
                                          .lead = [this](cluster::OpenedStore opened) { lead(std::move(opened)); },
                                          .is_closed = is_closed});
    return;
  }
  terms_.push_back(std::make_unique<Leader>(
      site, process_, std::make_unique<DiskDirectory>(process_, site.directory, placement_watch(process_)),
      Leader::Options{.has_storage = options_.has_storage, .run = options_.run}));
  site.leader = terms_.back().get();
}

void CoordinatorProcess::lead(cluster::OpenedStore opened) {
  std::unique_ptr<tenancy::Store> store = site_.etcd->witness.watch(std::move(opened.store), opened.term);
  Result<tenancy::Contents> contents = store->read();
  if (!contents && contents.error().code() != ErrorCode::unavailable) site_.world.violate(contents.error().message());
  if (!contents || process_.is_dead()) return;
  site_.world.count("terms");
  site_.world.trace(process_.machine(), "leads, in term {}", opened.term);
  Leader& own = *terms_.emplace_back(std::make_unique<Leader>(
      site_, process_,
      std::make_unique<StoredDirectory>(process_, std::move(store), std::move(*contents), placement_watch(process_)),
      Leader::Options{.has_storage = options_.has_storage,
                      .run = fmt::format("term {}", opened.term),
                      .term = opened.term,
                      .vacancy = candidate_->vacancy()}));
  if (site_.leader == nullptr || site_.leader->coordinator().options().term < opened.term) site_.leader = &own;
  candidate_->wait_for_end(opened.term);
  site_.world.trace(process_.machine(), "ends term {}", opened.term);
  own.end();
}

void CoordinatorProcess::crash() {
  process_.die();
  stop();
}

void CoordinatorProcess::stop() {
  if (std::exchange(ends_, true)) return;
  if (candidate_) return candidate_->stop([this] { process_.die(); });
  // Not at once: a crash may strike within a call of the coordinator.
  process_.post([this] {
    terms_.back()->end();
    process_.die();
  });
}

Leader* CoordinatorProcess::leader() const {
  return !terms_.empty() && terms_.back()->leads() ? terms_.back().get() : nullptr;
}

CoordinatorProcess* CoordinatorProcess::known_leader() const {
  const std::string machine = candidate_ ? candidate_->leader() : std::string();
  return machine.empty() || machine == process_.machine() ? nullptr : site_.coordinators.at(machine);
}

}  // namespace varpulis::sim
