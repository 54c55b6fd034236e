// Starting, changing, pausing and removing a program of a cluster.
#include "base/hinted_message.h"
#include "cluster/coordinator/remote_workers.h"
#include "live/source_partitions.h"

namespace varpulis::cluster {
namespace {

/// Why no worker can accept a pipeline. A worker is listed as soon as it registers, and its first heartbeat follows
/// within moments, so a deployment in between waits for it.
std::optional<Error> await_usable_worker(Coordinator& coordinator, bool is_replicated) {
  constexpr std::int64_t timeout = 3 * ns_per_s, interval = 20 * ns_per_ms;
  const auto is_starting = [](const MachineView& each) { return !each.report && !each.is_silent; };
  Scheduler& scheduler = coordinator.scheduler();
  for (const std::int64_t deadline = scheduler.now() + timeout;; scheduler.pause(interval)) {
    const View view = coordinator.machines();
    std::optional<Error> lack = lack_of_machines(view, is_replicated);
    if (!lack || std::ranges::none_of(view.machines, is_starting) || scheduler.now() >= deadline) return lack;
  }
}

using Phase = TaskReport::Phase;

constexpr std::int64_t worker_patience = ns_per_minute;

Error is_gone() {
  return {ErrorCode::not_found,
          "the pipeline was removed while the request was in progress. Hint: run `varpulis pipelines`, and deploy it "
          "again if it is still needed"};
}

Error too_slow(const Located& located, std::string_view what) {
  const std::string trouble = trouble_of(located.placement, located.owner()).message;
  return {ErrorCode::unavailable,
          with_default_hint(
              fmt::format("timed out waiting for the worker to {}{}{}", what, trouble.empty() ? "" : ": ", trouble),
              "check `varpulis cluster status` and the worker's log, then retry")};
}

}  // namespace

Result<RemoteWorkers::Compiled> RemoteWorkers::compile_once(const hosting::Assignment& program) {
  if (!program.has_stateful_tasks) return options_.compile(program);
  const std::string pipeline(tenancy::pipeline_of(program.id));
  if (tenancy::is_task(program.id)) {
    const MutexLock lock(mutex_);
    if (last_compiled_.pipeline == pipeline && last_compiled_.source == program.source) return last_compiled_.result;
  }
  VARPULIS_TRY(Compiled compiled, options_.compile(program));
  const MutexLock lock(mutex_);
  last_compiled_ = {.pipeline = pipeline, .source = program.source, .result = compiled};
  return compiled;
}

Result<RemoteWorkers::Compiled> RemoteWorkers::compile(const hosting::Assignment& program) {
  VARPULIS_TRY(Compiled compiled, compile_once(program));
  const std::optional<Located> located = coordinator_.locate(program.id);
  if (!located || located->placement.record->has_files || compiled.local_files.empty()) return compiled;
  return Error(ErrorCode::invalid_argument, fmt::format("the new version uses local files ({}), but the pipeline is "
                                                        "not pinned to a node. Hint: deploy the program as a new "
                                                        "pipeline, which will be pinned to its node",
                                                        fmt::join(compiled.local_files, ", ")));
}

void RemoteWorkers::check(hosting::Assignment program, Done<void> done) {
  const std::string owner = program.owner;
  chores_.add(owner, [this, program = std::move(program), done = std::move(done)] {
    Result<Compiled> compiled = compile(program);
    // With hashed input, readers have the sources and tasks the sinks, so only the whole plan has all connectors.
    if (compiled && program.has_stateful_tasks && !program.is_hashed)
      compiled->plan = live::with_source_share(*compiled->plan, program.task, program.partitions);
    done(compiled ? options_.check_connectors(*compiled->plan) : compiled.error());
  });
}

void RemoteWorkers::start(hosting::Assignment program, Start how, Done<void> opened, Done<hosting::Recovery> started) {
  const std::string owner = program.owner;
  chores_.add(owner,
              [this, program = std::move(program), how, opened = std::move(opened), started = std::move(started)] {
                const Result<std::uint64_t> generation = ask_for_start(program, how);
                if (generation) return await_start(program.id, *generation, opened, started);
                coordinator_.workloads().set_new_attempt(program.id, false);
                opened(generation.error());
              });
}

Result<void> RemoteWorkers::add_placement(const hosting::Assignment& program, bool has_files) {
  const bool is_replicated = !has_files && coordinator_.options().storage != nullptr;
  const auto& lack_of_storage = coordinator_.options().lack_of_storage;
  if (const std::string lack = is_replicated && lack_of_storage ? lack_of_storage() : std::string(); !lack.empty())
    return Error(ErrorCode::unavailable, with_default_hint("JetStream is not ready for new pipelines: " + lack,
                                                           "retry when `varpulis cluster status` reports no problems"));
  if (const std::optional<Error> lack = await_usable_worker(coordinator_, is_replicated)) return *lack;
  const tenancy::AddPlacement command{.program = program.id,
                                      .is_replicated = is_replicated,
                                      .has_files = has_files,
                                      .affinity = program.affinity,
                                      .journal_stream = is_replicated ? transfers_.choose_stream(program) : 0};
  return coordinator_.change(command);
}

Result<std::uint64_t> RemoteWorkers::ask_for_start(const hosting::Assignment& program, Start how) {
  VARPULIS_TRY(const Compiled compiled, compile(program));
  const std::optional<Located> located = coordinator_.locate(program.id);
  if (!located) {
    VARPULIS_CHECK(add_placement(program, !compiled.local_files.empty()));
    return std::uint64_t{0};
  }
  const tenancy::Placement& record = *located->placement.record;
  const hosting::Status status = status_of(located->placement, located->owner());
  if (located->machine && located->machine->is_silent && !status.is_active())
    return Error(ErrorCode::unavailable, status.failure.message);
  coordinator_.workloads().set_new_attempt(program.id, how == Start::new_attempt);
  // One that is paused or spent gets its next generation from the planner.
  if (status.is_active()) return record.generation - std::min<std::uint64_t>(record.generation, 1);
  const tenancy::Place command{.id = record.id, .generation = record.generation, .machine = record.machine};
  VARPULIS_CHECK(coordinator_.change(command));
  return record.generation;
}

void RemoteWorkers::await_start(const std::string& id, std::uint64_t generation, Done<void> opened,
                                Done<hosting::Recovery> started) {
  const std::int64_t begun = coordinator_.scheduler().now();
  wait_until(worker_patience,
             [=, this, opened = std::move(opened), started = std::move(started)](bool is_late) mutable {
               const std::optional<Located> located = coordinator_.locate(id);
               const bool is_new = located && located->placement.record->generation > generation;
               const TaskReport* const report = is_new ? located->placement.at_owner.get() : nullptr;
               const bool is_open = report != nullptr && report->phase == Phase::open;
               if (is_open && opened) std::exchange(opened, nullptr)({});
               std::optional<Result<hosting::Recovery>> result;
               if (!located) result = is_gone();
               else if (report != nullptr && report->phase == Phase::failed)
                 result = report->failure.value_or(Failure()).error();
               else if (is_open && report->status && !report->status->failure.empty())
                 result = Error(ErrorCode::unavailable, report->status->failure.message);
               else if (is_open && report->recovery) result = *report->recovery;
               // It has a backlog, or waits for a sink.
               else if (is_late)
                 result = is_open ? Result(hosting::Recovery()) : too_slow(*located, "start the pipeline");
               if (!result) return false;
               coordinator_.workloads().set_new_attempt(id, false);
               if (generation == 0) {
                 const MutexLock lock(mutex_);
                 deployments_.add(result->ok(), coordinator_.scheduler().now() - begun);
               }
               if (opened) opened(result->error());
               else started(*result);
               return true;
             });
}

void RemoteWorkers::reload(hosting::Assignment program, Keep keep, Done<void> done) {
  const std::string owner = program.owner;
  chores_.add(owner, [this, program = std::move(program), keep = std::move(keep), done = std::move(done)] {
    if (const Result<Compiled> compiled = compile(program); !compiled) return done(compiled.error());
    await_reload(program, keep, done);
  });
}

void RemoteWorkers::await_reload(const hosting::Assignment& version, Keep keep, const Done<void>& done) {
  std::uint64_t proposal = 0;
  {
    // A worker may remember one of an earlier start of the coordinator.
    const MutexLock lock(mutex_);
    proposal = last_proposal_ =
        std::max(last_proposal_ + 1, static_cast<std::uint64_t>(coordinator_.scheduler().date()));
  }
  const auto take_back = [this, id = version.id] {
    coordinator_.workloads().propose(id, 0, {});
    coordinator_.wake();
  };
  // The version is stored, so it runs sooner or later, whatever becomes of this worker.
  const auto await_change = [=, this, id = version.id](std::uint64_t generation) {
    wait_until(worker_patience, [=, this](bool is_late) {
      const std::optional<Located> now = coordinator_.locate(id);
      const TaskReport* const report = now ? now->placement.at_owner.get() : nullptr;
      const bool is_concluded = report != nullptr && report->concluded == proposal;
      if (!is_concluded && !is_late && now && now->placement.record->generation == generation) return false;
      done(is_concluded && report->reload_failure ? Result<void>(report->reload_failure->error()) : Result<void>());
      return true;
    });
  };
  coordinator_.workloads().propose(version.id, proposal, version.source, version.partitions);
  wait_until(worker_patience, [=, this, id = version.id, keep = std::move(keep)](bool is_late) {
    const std::optional<Located> located = coordinator_.locate(id);
    const TaskReport* const report = located ? located->placement.at_owner.get() : nullptr;
    if (report != nullptr && report->prepared == proposal && report->concluded != proposal) {
      keep([=, generation = report->generation](const Result<void>& kept) {
        take_back();
        if (kept) await_change(generation);
        else done(kept);
      });
      return true;
    }
    std::optional<Error> failure;
    if (!located) failure = is_gone();
    else if (report != nullptr && report->concluded == proposal)
      failure = report->reload_failure.value_or(Failure()).error();
    else if (is_late || !status_of(located->placement, located->owner()).is_active())
      failure = too_slow(*located, "prepare the new version");
    if (!failure) return false;
    take_back();
    done(*failure);
    return true;
  });
}

void RemoteWorkers::await_end(const std::string& placement, std::function<void(std::vector<std::string>)> done) {
  wait_until(worker_patience, [this, placement, done = std::move(done)](bool is_late) {
    const std::optional<Located> located = coordinator_.locate_placement(placement);
    const bool is_asked = located && located->machine && !located->machine->is_silent && located->placement.at_owner;
    const bool is_closed =
        !is_asked || !(located->placement.is_in(Phase::open) || located->placement.is_in(Phase::opening));
    if (is_closed) done(is_asked ? located->placement.at_owner->notes : std::vector<std::string>());
    else if (is_late) done({"the worker has not closed the pipeline yet"});
    return is_closed;
  });
}

void RemoteWorkers::pause(const std::string& id, std::function<void(std::vector<std::string>)> done) {
  const std::optional<Located> located = coordinator_.locate(id);
  await_end(located ? located->placement.record->id : std::string(), std::move(done));
}

void RemoteWorkers::end(const std::string& id, std::function<void()> done) {
  pause(id, [done = std::move(done)](const std::vector<std::string>& /*notes*/) { done(); });
}

/// The directory has no program for its placement any more, from which the rest follows.
void RemoteWorkers::remove(const std::string& id, std::uint32_t number, Done<void> done) {
  {
    const MutexLock lock(mutex_);
    plans_.erase(id);
    if (last_compiled_.pipeline == id) last_compiled_ = {};
  }
  const std::optional<Located> located = coordinator_.locate_placement(tenancy::placement_id(id, number));
  // The state of a move is not running, and is removed with the move's record.
  if (!located || located->placement.program) return done({});
  await_end(located->placement.record->id,
            [done = std::move(done)](const std::vector<std::string>& /*notes*/) { done({}); });
}

}  // namespace varpulis::cluster
