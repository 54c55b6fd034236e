#include "cluster/coordinator/coordinator.h"

#include "base/hinted_message.h"
#include "cluster/storage/takeover.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t round_interval = 250 * ns_per_ms;
constexpr std::int64_t retry_first = 100 * ns_per_ms, retry_last = 20 * ns_per_s, retry_after_success = ns_per_s;
constexpr std::int64_t failures_remembered = ns_per_minute;  // behind the time for the next attempt
/// A round looks at each machine, and each machine wakes the rounds: without a pause, a thousand would keep a core busy.
constexpr std::int64_t pause_per_machine = 20'000, pause_least = ns_per_ms;
constexpr std::size_t removals_max = 8;  // at a time

}  // namespace

Coordinator::Coordinator(Registry& registry, Scheduler& scheduler, Link& link, Options options)
    : registry_(registry),
      scheduler_(scheduler),
      options_(std::move(options)),
      woken_(scheduler.signal()),
      roster_(scheduler.now(), options_.policy.timeout),
      paths_(link, scheduler, {.timeout = options_.policy.timeout, .vacancy = options_.vacancy}),
      workloads_(options_.term) {}

void Coordinator::start(std::function<void()> looked) {
  roster_.excuse(scheduler_.now());
  scheduler_.spawn([this, looked = std::move(looked)] { keep_looking(looked); });
}

void Coordinator::stop() {
  ends_ = true;
  workloads_.close();
  wake();
}

void Coordinator::change(tenancy::Command command, Done<void> done) {
  registry_.apply(std::move(command), [woken = woken_, done = std::move(done)](const Result<void>& written) {
    done(written);
    woken->raise();
  });
}

Result<void> Coordinator::change(const tenancy::Command& command) {
  return scheduler_.awaited<void>([&](const auto& done) { change(command, done); });
}

Result<void> Coordinator::check(const Registration& registration, const View& view) const {
  if (!registration.cluster.empty() && registration.cluster != options_.welcome.cluster &&
      std::ranges::count(options_.former_clusters, registration.cluster) == 0) {
    return Error(ErrorCode::already_exists,
                 "the worker's --state-dir belongs to another cluster. Hint: point --coordinator at that cluster, or "
                 "use an empty directory");
  }
  VARPULIS_CHECK(check_feature_level(registration));
  const MachineView* const known = view.machine(registration.machine);
  if (known == nullptr || known->record->disk == registration.disk || known->record->disk.empty()) return {};
  // The replacement of a worker that is already reported as lost retries until the heartbeat timeout has passed.
  const bool is_replacement = known->is_lost() || known->record->address == registration.endpoint.url;
  if (!known->is_silent)
    return Error(is_replacement ? ErrorCode::unavailable : ErrorCode::already_exists,
                 fmt::format("worker id {} is in use by a worker with a different --state-dir. Hint: choose another "
                             "--worker-id, or stop the "
                             "other worker and retry after its heartbeat times out",
                             known->id()));
  const auto is_only_there = [](const PlacementView& each) { return !each.record->can_fail_over(); };
  if (std::ranges::none_of(placements_at(known->id()), is_only_there)) return {};
  return Error(
      ErrorCode::already_exists,
      fmt::format("worker {0} has a new --state-dir, but the previous one holds the only copy of some pipeline state. "
                  "Hint: start the "
                  "worker with the previous directory, or discard the state with `varpulis cluster remove-worker {0}`",
                  known->id()));
}

void Coordinator::enrol(const Registration& registration, Done<Welcome> done) {
  const View now = machines();
  if (const Result<void> allowed = check(registration, now); !allowed) return done(allowed.error());
  const MachineView* const known = now.machine(registration.machine);
  // One that was emptied and has been started since is back from whatever was done to it; so is one with another release.
  const bool is_draining = known != nullptr && known->record->is_draining &&
                           known->record->release == registration.release &&
                           (!registration.is_new_process || known->programs > 0);
  const tenancy::Machine machine{.id = registration.machine,
                                 .created_at = known == nullptr ? scheduler_.date() : known->record->created_at,
                                 .address = registration.endpoint.url,
                                 .disk = registration.disk,
                                 .release = registration.release,
                                 .labels = registration.labels,
                                 .cores = registration.cores,
                                 .programs_max = registration.programs_max,
                                 .is_draining = is_draining};
  change(tenancy::Put<tenancy::Machine>{.record = machine}, [this, registration,
                                                             done = std::move(done)](const Result<void>& written) {
    if (!written) return done(written.error());
    roster_.enrol(registration, scheduler_.now());
    options_.tell(false, fmt::format("worker {} registered at {}", registration.machine, registration.endpoint.url));
    done(options_.welcome);
  });
}

Result<std::map<std::string, std::uint64_t>> Coordinator::hear(const std::string& machine,
                                                               std::shared_ptr<const Report> report) {
  auto events = roster_.hear(machine, std::move(report), scheduler_.now());
  wake();
  return events;
}

void Coordinator::await_workload(const std::string& machine, const std::string& known,
                                 Done<std::optional<Workload>> done) {
  if (!roster_.knows(machine))
    return done(Error(ErrorCode::not_found,
                      fmt::format("worker {} is not registered with this coordinator and must register again. Hint: a "
                                  "running worker does so automatically; if this persists, restart it",
                                  machine)));
  workloads_.await(machine, known, scheduler_.now() + options_.welcome.report_interval, std::move(done));
  wake();
}

Histogram Coordinator::round_times() const {
  const MutexLock lock(mutex_);
  return round_times_;
}

void Coordinator::keep_looking(const std::function<void()>& looked) {
  const std::int64_t interval = std::min(round_interval, options_.welcome.report_interval);
  for (std::int64_t last = scheduler_.now(); !ends_; woken_->wait(interval)) {
    const std::int64_t begun = scheduler_.now();
    if (begun - std::exchange(last, begun) > interval + options_.policy.timeout / 2) {
      roster_.excuse(begun);
      paths_.excuse();
    }
    const auto pause = static_cast<std::int64_t>(look()) * pause_per_machine;
    if (looked) looked();
    forget_failures(begun);
    MutexLock lock(mutex_);
    round_times_.add(static_cast<double>(scheduler_.now() - begun) / 1e9);
    lock.unlock();
    if (pause >= pause_least) scheduler_.pause(std::min(pause, interval));
  }
}

void Coordinator::forget_failures(std::int64_t now) {
  if (now - failures_forgotten_at_ < ns_per_s) return;
  failures_forgotten_at_ = now;
  const MutexLock lock(mutex_);
  std::erase_if(failures_, [now](const auto& each) { return now - each.second.next_at > failures_remembered; });
}

std::size_t Coordinator::look() {
  shorten_waits();
  const View before = agenda();
  tell_silence(before);
  paths_.probe(before);
  const std::vector<Action> actions = plan(before, options_.policy);
  // All at once, so that they share a transaction.
  const auto left = std::make_shared<std::atomic<std::size_t>>(actions.size());
  const std::shared_ptr<Signal> written = scheduler_.signal();
  for (const Action& action : actions) {
    begin(action, [left, written](const Result<std::string>& /*migration*/) {
      if (--*left == 0) written->raise();
    });
  }
  while (*left > 0) written->wait(ns_per_hour);

  const std::int64_t now = scheduler_.now();
  workloads_.answer({.registry = registry_, .machines = before, .now = now, .date = scheduler_.date()});
  for (const Migration& each : migrations_.look_at([this](std::string_view id) { return locate_placement(id); }, now)) {
    const bool has_failed = each.state == Migration::State::failed;
    options_.tell(has_failed, has_failed
                                  ? fmt::format("pipeline {} failed to migrate from {} to {} ({}): {}", each.name,
                                                each.source, each.target, name(each.reason), each.trouble)
                                  : fmt::format("pipeline {} migrated from {} to {} ({}) in {} ms", each.name,
                                                each.source.empty() ? "a removed worker or a backup" : each.source,
                                                each.target, name(each.reason), (each.ended - each.begun) / ns_per_ms));
  }
  return before.machines.size();
}

void Coordinator::tell_silence(const View& view) {
  for (const MachineView& each : view.machines) {
    if (!each.is_lost()) {
      if (silent_.erase(each.id()) > 0) options_.tell(false, fmt::format("worker {} is available again", each.id()));
    } else if (silent_.insert(each.id()).second) {
      const bool has_left = each.report && each.report->is_leaving;
      options_.tell(!has_left, fmt::format("worker {} {}; assigned pipelines: {}", each.id(),
                                           has_left ? "has stopped"
                                           : !each.is_silent
                                               ? "is unreachable at " + each.record->address
                                               : fmt::format("has sent no heartbeat for {} s", each.silence / ns_per_s),
                                           each.programs));
    }
  }
}

/// A start that has succeeded says more than those before it: the next trouble of the program is another one.
void Coordinator::shorten_waits() {
  const std::int64_t soon = scheduler_.now() + retry_after_success;
  MutexLock lock(mutex_);
  const std::set<std::string> waiting = long_waits_;
  lock.unlock();
  for (const std::string& id : waiting) {
    const std::optional<Located> located = locate_placement(id);
    const MutexLock inner(mutex_);
    const auto found = failures_.find(id);
    if (found != failures_.end() && located && located->placement.runs() && long_waits_.contains(id))
      found->second.next_at = std::min(found->second.next_at, soon);
    if (found == failures_.end() || found->second.next_at <= soon) long_waits_.erase(id);
  }
}

void Coordinator::note_failure(const std::string& placement, std::string trouble, bool is_of_start) {
  const MutexLock lock(mutex_);
  Failures& failures = failures_[placement];
  failures.next_at =
      scheduler_.now() + std::min(retry_first << std::min<std::size_t>(failures.count++, 10), retry_last);
  failures.trouble = std::move(trouble);
  if (is_of_start && failures.next_at - scheduler_.now() > retry_after_success) long_waits_.insert(placement);
  else long_waits_.erase(placement);
}

void Coordinator::begin(const Action& action, Done<std::string> done) {
  const tenancy::Placement& record = *action.placement->record;
  if (action.reason == Reason::removal) {
    if (action.placement->may_try) remove(record);
    return done(std::string());
  }
  registry_.apply(action.command, [this, &action, &record, done = std::move(done)](const Result<void>& written) {
    if (!written) return done(written.error());
    if (!action.trouble.empty())
      note_failure(record.id, action.trouble, std::holds_alternative<tenancy::Place>(action.command));
    if (action.reason == Reason::restart && !action.trouble.empty())
      options_.tell(
          true, fmt::format("restarting pipeline {} on {} after a failure: {}", action.placement->program->name,
                            record.machine,
                            add_to_hint(with_default_hint(action.trouble, "see the log of that worker"),
                                        "the coordinator retries automatically, so act only if this warning repeats")));
    std::shared_ptr<const tenancy::Placement> after;
    registry_.read([&](const tenancy::Contents& contents) { after = contents.placements.find(record.id); });
    done(after ? migrations_.note(action, *after, scheduler_.now()) : std::string());
  });
}

Result<std::string> Coordinator::carry_out(const Action& action) {
  Result<std::string> migration = scheduler_.awaited<std::string>([&](const auto& done) { begin(action, done); });
  wake();
  return migration;
}

void Coordinator::remove(const tenancy::Placement& placement) {
  {
    const MutexLock lock(mutex_);
    if (removing_.size() >= removals_max || !removing_.insert(placement.id).second) return;
  }
  scheduler_.spawn([this, id = placement.id, stream = placement.journal_stream,
                    is_stored = placement.is_replicated && options_.storage != nullptr] {
    const OwnerRecord tombstone{.generation = OwnerRecord::retired, .process = "coordinator"};
    Result<void> removed =
        is_stored ? Takeover(options_.storage->with_stream(stream), id, tombstone, [this] { return !ends_; }).retire()
                  : Result<void>();
    if (removed) removed = change(tenancy::RemovePlacement{.id = id});
    if (!removed && removed.error().code() != ErrorCode::not_found && !ends_) {
      note_failure(id, removed.error().message(), false);
      options_.tell(true,
                    with_default_hint(
                        fmt::format("cannot delete state {} of a removed pipeline: {}", id, removed.error().message()),
                        "the deletion is retried automatically; if this persists, check `varpulis cluster status`"));
    }
    const MutexLock lock(mutex_);
    removing_.erase(id);
  });
}

Result<void> Coordinator::forget(const std::string& machine) {
  const View now = machines();
  const MachineView* const known = now.machine(machine);
  if (known == nullptr)
    return Error(ErrorCode::not_found,
                 fmt::format("worker {} not found. Hint: `varpulis cluster status` lists the workers", machine));
  if (!known->is_silent && known->programs > 0) {
    return Error(ErrorCode::already_exists, fmt::format("cannot remove worker {0}, which is still running and has {1} "
                                                        "pipelines. Hint: run `varpulis cluster drain {0}` first",
                                                        machine, known->programs));
  }
  const std::vector<PlacementView> placements = placements_at(machine);
  VARPULIS_CHECK(change(tenancy::Remove<tenancy::Machine>{.id = machine}));
  roster_.forget(machine);
  for (const PlacementView& each : placements) {
    if (each.record->machine == machine && !each.record->can_fail_over())
      options_.tell(true,
                    fmt::format("pipeline {} restarts with empty state: the only copy was on the removed worker {}",
                                each.program->name, machine));
  }
  return {};
}

}  // namespace varpulis::cluster
