#include "cluster/coordinator/remote_workers.h"

#include "cluster/wire_numbers.h"
#include "hosting/unknown_count.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t counting_patience = ns_per_s;         // of dead letters, for a page that shows many programs
constexpr std::int64_t state_parts_timeout = 10 * ns_per_s;  // the worker may have to read a large checkpoint

}  // namespace

RemoteWorkers::RemoteWorkers(Coordinator& coordinator, Options options)
    : coordinator_(coordinator), options_(std::move(options)), deliveries_(coordinator, options_.run) {}

void RemoteWorkers::wait_until(std::int64_t patience, Condition condition) {
  MutexLock lock(mutex_);
  if (is_closed_) {
    lock.unlock();
    condition(true);
    return;
  }
  waits_.push_back({.end = coordinator_.scheduler().now() + patience, .condition = std::move(condition)});
  coordinator_.wake();
}

void RemoteWorkers::look_after() {
  deliveries_.look_after();
  const std::int64_t now = coordinator_.scheduler().now();
  MutexLock lock(mutex_);
  std::vector<std::string> followed;
  for (const auto& [owner, feed] : feeds_) {
    if (feed.has_listeners()) followed.push_back(owner);
  }
  if (coordinator_.workloads().set_followed(followed)) coordinator_.wake();
  std::list<Wait> waits = std::exchange(waits_, {});
  lock.unlock();
  waits.remove_if([now](const Wait& wait) { return wait.condition(now >= wait.end) || now >= wait.end; });
  lock.lock();
  waits_.splice(waits_.begin(), waits);
  if (!is_closed_) return;
  lock.unlock();
  close();
}

void RemoteWorkers::close() {
  deliveries_.close();
  MutexLock lock(mutex_);
  is_closed_ = true;
  const std::list<Wait> waits = std::exchange(waits_, {});
  lock.unlock();
  for (const Wait& wait : waits) wait.condition(true);
}

Durations RemoteWorkers::deployments() const {
  const MutexLock lock(mutex_);
  return deployments_;
}

std::optional<hosting::Status> RemoteWorkers::status(std::string_view id) const {
  const std::optional<Located> located = coordinator_.locate(id);
  if (!located || located->placement.wish == Task::Wish::rest) return std::nullopt;
  return status_of(located->placement, located->owner());
}

std::vector<hosting::Reported> RemoteWorkers::report() const {
  const View view = coordinator_.view();
  std::vector<hosting::Reported> all;
  for (const PlacementView& each : view.placements) {
    if (each.wish == Task::Wish::rest || each.record->is_stateless()) continue;
    all.push_back({.id = each.program->id,
                   .number = each.program->number,
                   .status = status_of(each, view.machine(each.record->machine))});
  }
  return all;
}

hosting::Shortage RemoteWorkers::shortage() const {
  if (!coordinator_.workloads().is_stream_full()) return {};
  return {.disk = Error(ErrorCode::unavailable,
                        "the journal storage in JetStream is full, so events are rejected until checkpoints free up "
                        "space. Hint: retry later, or "
                        "increase --journal-size"),
          .memory = {}};
}

Result<Located> RemoteWorkers::reachable(std::string_view id) const {
  std::optional<Located> located = coordinator_.locate(id);
  if (located && located->machine && !located->machine->is_lost() && located->machine->report)
    return std::move(*located);
  const std::string trouble = located ? trouble_of(located->placement, located->owner()).message : std::string();
  return Error(
      ErrorCode::unavailable,
      fmt::format("cannot query pipeline {}: {}", id,
                  trouble.empty() ? "the pipeline's worker is not responding. Hint: check `varpulis cluster status`"
                                  : trouble));
}

template <typename Call>
void RemoteWorkers::ask(std::string_view id, const Call& call, Done<typename Call::Answer> done) {
  const Result<Located> located = reachable(id);
  if (!located) return done(located.error());
  coordinator_.link().call(located->machine->endpoint, call,
                           [done = std::move(done)](Result<typename Call::Answer>&& answer) {
                             if (answer || answer.error().code() != ErrorCode::io) done(std::move(answer));
                             else done(Error(ErrorCode::unavailable, answer.error().message()));
                           });
}

void RemoteWorkers::take(std::string_view id, const std::vector<std::string_view>& events,
                         const live::RequestKeys& keys, Done<hosting::Taken> done, const hosting::Lend& /*lend*/) {
  const std::optional<Located> located = coordinator_.locate(id);
  if (!located)
    return done(Error(ErrorCode::unavailable,
                      fmt::format("pipeline {} is not running. Hint: check `varpulis cluster status`", id)));
  const std::string& owner = located->placement.record->owner;
  deliveries_.take(std::string(id), hosting::ForwardedRequest::of(events, keys),
                   feed_of(owner).has_listeners() ? owner : std::string(), std::move(done));
}

void RemoteWorkers::dispatch(hosting::Calls::Pending pending) {
  std::visit([this](auto& each) { this->ask(each.first.program, each.first, std::move(each.second)); }, pending);
}

void RemoteWorkers::ask(std::string_view id, const hosting::RecentCall& request, Done<hosting::Recent> done) {
  // A page asks one program after the other, so a machine that has just died must not hold it up.
  const auto is_answered = std::make_shared<std::atomic<bool>>(false);
  const auto answer = [is_answered, done = std::move(done)](Result<hosting::Recent> recent) {
    if (!is_answered->exchange(true)) done(std::move(recent));
  };
  ask<hosting::RecentCall>(id, request, answer);
  wait_until(counting_patience, [is_answered, answer](bool is_late) {
    if (is_late)
      answer(Error(ErrorCode::unavailable,
                   "the pipeline's worker is not responding. Hint: check `varpulis cluster status`"));
    return is_answered->load();
  });
}

void RemoteWorkers::ask(std::string_view id, const hosting::NumbersCall& request, Done<hosting::Numbers> done) {
  const std::optional<Located> located = coordinator_.locate(id);
  ask<hosting::NumbersCall>(
      id, request,
      [this, program = located ? located->placement.program : nullptr,
       done = std::move(done)](Result<hosting::Numbers>&& numbers) {
        if (numbers && program) add_plan(program, std::move(*numbers), done);
        else
          done(numbers ? Error(ErrorCode::unavailable,
                               "the pipeline was removed. Hint: run `varpulis pipelines`, and deploy it again if it is "
                               "still needed")
                       : numbers.error());
      });
}

void RemoteWorkers::ask(std::string_view id, const hosting::StatePartsCall& request,
                        Done<hosting::StatePartsCall::Answer> done) {
  using Parts = Result<hosting::StatePartsCall::Answer>;
  const Result<Located> located = reachable(id);
  if (!located) return done(located.error());
  const auto failure = [worker = located->machine->id()](std::string_view what) {
    return Error(ErrorCode::unavailable,
                 fmt::format("worker {} {}. Hint: check `varpulis cluster status`", worker, what));
  };
  if (const std::string& release = located->machine->record->release; release != options_.release)
    return done(failure(fmt::format("runs release {}, but the coordinator runs {}", release, options_.release)));
  const auto is_answered = std::make_shared<std::atomic<bool>>(false);
  // The callback is released at once, because it may block further changes of the pipeline.
  const auto answer = [is_answered, pending = std::make_shared<decltype(done)>(std::move(done))](Parts parts) {
    if (!is_answered->exchange(true)) std::exchange(*pending, nullptr)(std::move(parts));
  };
  ask<hosting::StatePartsCall>(id, request, answer);
  wait_until(state_parts_timeout, [is_answered, answer, failure](bool is_late) {
    if (is_late) answer(failure("is not responding"));
    return is_answered->load();
  });
}

std::shared_ptr<const plan::Plan> RemoteWorkers::known_plan(const tenancy::Program& program) const {
  const MutexLock lock(mutex_);
  const auto known = plans_.find(tenancy::pipeline_of(program.id));
  return known != plans_.end() && known->second.program->source == program.source ? known->second.plan : nullptr;
}

/// A plan cannot travel, so it is compiled here, once for each version.
void RemoteWorkers::add_plan(const std::shared_ptr<const tenancy::Program>& program, hosting::Numbers numbers,
                             Done<hosting::Numbers> done) {
  numbers.plan = known_plan(*program);
  if (numbers.plan) return done(std::move(numbers));
  chores_.add(program->tenant, [this, program, numbers = std::move(numbers), done = std::move(done)]() mutable {
    numbers.plan = known_plan(*program);  // all tasks answer at once
    if (numbers.plan) return done(std::move(numbers));
    const Result<Compiled> compiled = options_.compile(
        {.id = program->id, .name = program->name, .owner = program->tenant, .source = program->source});
    if (!compiled) return done(compiled.error());
    numbers.plan = compiled->plan;
    {
      const MutexLock lock(mutex_);
      plans_[std::string(tenancy::pipeline_of(program->id))] = {.program = program, .plan = compiled->plan};
    }
    done(std::move(numbers));
  });
}

hosting::ResultFeed& RemoteWorkers::feed_of(std::string_view owner) {
  const MutexLock lock(mutex_);
  const auto found = feeds_.find(owner);
  return found != feeds_.end() ? found->second : feeds_[std::string(owner)];
}

hosting::ResultFeed::Subscription RemoteWorkers::follow(std::string_view owner, std::string id,
                                                        hosting::ResultFeed::Listener listener) {
  hosting::ResultFeed::Subscription subscription =
      feed_of(owner).listen(hosting::only_of(std::move(id), std::move(listener)));
  coordinator_.wake();
  return subscription;
}

void RemoteWorkers::give(std::vector<RelayedResults> results) {
  for (RelayedResults& each : results)
    feed_of(each.owner).give(std::make_shared<const hosting::Results>(std::move(each.results)));
}

void RemoteWorkers::count_letters(std::vector<std::string> ids, std::function<void(std::vector<std::uint64_t>)> done) {
  struct Counting {
    Mutex mutex;
    std::vector<std::uint64_t> counts VARPULIS_GUARDED_BY(mutex);
    std::size_t left VARPULIS_GUARDED_BY(mutex) = 0;  // machines
  };
  std::map<std::string, std::vector<std::size_t>> by_machine;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (const Result<Located> located = reachable(ids[i])) by_machine[located->machine->id()].push_back(i);
  }
  const auto counting = std::make_shared<Counting>();
  {
    const MutexLock lock(counting->mutex);
    counting->counts.resize(ids.size(), hosting::unknown_count);
    counting->left = by_machine.size();
  }
  for (const auto& [machine, places] : by_machine) {
    CountLettersCall call;
    for (const std::size_t place : places) call.programs.push_back(ids[place]);
    ask(call.programs.front(), call, [this, counting, own = places](const Result<std::vector<std::uint64_t>>& counts) {
      const MutexLock lock(counting->mutex);
      for (std::size_t i = 0; counts && i < std::min(own.size(), counts->size()); ++i)
        counting->counts[own[i]] = (*counts)[i];
      if (--counting->left == 0) coordinator_.wake();
    });
  }
  wait_until(counting_patience, [counting, done = std::move(done)](bool is_late) {
    const MutexLock lock(counting->mutex);
    if (is_late || counting->left == 0) done(counting->counts);
    return counting->left == 0;
  });
}

Result<std::unique_ptr<hosting::StateExport>> RemoteWorkers::export_state(const hosting::Assignment& program,
                                                                          hosting::StateExport::Purpose purpose) {
  return transfers_.export_state(program, purpose);
}

Result<std::unique_ptr<hosting::StateImport>> RemoteWorkers::import_state(hosting::Assignment program,
                                                                          hosting::StateImport::Purpose purpose) {
  // A backup may contain a pipeline that does not compile here. Its start reports that.
  const Result<Compiled> compiled = options_.compile(program);
  VARPULIS_CHECK(add_placement(program, compiled && !compiled->local_files.empty()));
  return transfers_.import_state(program, purpose);
}

}  // namespace varpulis::cluster
