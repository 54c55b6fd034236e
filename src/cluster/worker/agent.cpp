#include "cluster/worker/agent.h"

#include "base/hinted_message.h"

namespace varpulis::cluster {
namespace {

/// Between two reports while counts change, or tenants have shares; and between attempts.
constexpr std::int64_t busy_interval = ns_per_s;
/// A journal that has waited so long says more than a connection that stands.
constexpr std::int64_t stalled_after = 5 * ns_per_s;

}  // namespace

Agent::Agent(const WorkerParts& parts, Uplink& uplink, Options options)
    : parts_(parts),
      uplink_(uplink),
      options_(std::move(options)),
      changed_(parts.scheduler.signal()),
      enrolled_(parts.scheduler.signal()),
      term_(parts.ledger.contents().term) {}

void Agent::start() {
  if (options_.welcome.sends_probes) note_probe({});
  parts_.scheduler.spawn([this] { keep_reporting(); });
  parts_.scheduler.spawn([this] { keep_listening(); });
}

void Agent::freeze() {
  is_frozen_ = true;
  changed_->raise();
  enrolled_->raise();
  for (const std::shared_ptr<Holding>& holding : holdings()) holding->freeze();
}

void Agent::leave() {
  Report last{.token = options_.registration.endpoint.token, .is_leaving = true};
  if (options_.describe) options_.describe(last);
  static_cast<void>(send(std::move(last)));
}

void Agent::release() {
  for (const std::shared_ptr<Holding>& holding : holdings()) holding->release();
}

std::vector<std::shared_ptr<Holding>> Agent::holdings() const {
  std::vector<std::shared_ptr<Holding>> all;
  const MutexLock lock(mutex_);
  all.reserve(holdings_.size());
  for (const auto& [program, holding] : holdings_) all.push_back(holding);
  return all;
}

std::shared_ptr<Holding> Agent::holding_of(const std::string& program) const {
  const MutexLock lock(mutex_);
  const auto found = holdings_.find(program);
  return found == holdings_.end() ? nullptr : found->second;
}

void Agent::pull(PullCall call, const Done<PullCall::Answer>& done) const {
  if (const auto holding = holding_of(call.program)) return holding->pull(std::move(call), done);
  done(Error(ErrorCode::not_found,
             "the source worker does not have the pipeline. Hint: retry the move when `varpulis cluster status` shows "
             "the pipeline as running"));
}

/// The leader sends no events to a worker whose responses are lost, nor to an outdated generation, which a worker may
/// hold while its heartbeats fail.
void Agent::note_probe(const ProbeCall& probe) {
  if (!probe.is_retry && trouble().empty()) options_.leader_watch.confirm(parts_.scheduler.now());
}

bool Agent::takes_events(const std::string& program) const {
  const std::shared_ptr<Holding> holding = holding_of(program);
  return !is_frozen_ && holding && holding->takes_events();
}

std::string Agent::trouble() const {
  const MutexLock lock(mutex_);
  return trouble_;
}

void Agent::note_trouble(const std::string& trouble) {
  {
    const MutexLock lock(mutex_);
    if (std::exchange(trouble_, trouble) == trouble || is_frozen_) return;
  }
  parts_.tell(
      trouble.empty()
          ? "reconnected to the coordinator"
          : with_default_hint(
                "lost contact with the coordinator; local pipelines keep running: " + trouble,
                "the worker reconnects automatically; if this persists, check the coordinator and the network"));
}

Report Agent::report() {
  Report report{.token = options_.registration.endpoint.token,
                .reaches_stream = parts_.storage != nullptr && parts_.storage->stream.is_reachable()};
  for (const std::shared_ptr<Holding>& holding : holdings()) {
    if (std::optional<TaskReport> task = holding->report()) report.tasks.push_back(std::move(*task));
  }
  for (const TaskReport& task : report.tasks)
    report.reaches_stream = report.reaches_stream && task.journal_wait < stalled_after;
  if (options_.describe) options_.describe(report);
  return report;
}

Result<std::vector<Share>> Agent::send(Report report) {
  report.sequence = ++reports_;
  return parts_.scheduler.awaited<std::vector<Share>>(
      [&](const auto& done) { uplink_.report(options_.registration.machine, report, done); });
}

Result<void> Agent::enrol_again() {
  Registration registration = options_.registration;
  registration.is_new_process = false;
  registration.cluster = options_.welcome.cluster;
  VARPULIS_TRY(Welcome welcome,
               parts_.scheduler.awaited<Welcome>([&](const auto& done) { uplink_.enrol(registration, done); }));
  // During a rolling upgrade, the leader may be of a release that sends no probes.
  if (!std::exchange(welcome.sends_probes, options_.welcome.sends_probes)) options_.leader_watch.stop_expecting();
  // These come with each workload.
  if (const auto& first = options_.welcome.storage; first && welcome.storage)
    std::tie(welcome.storage->servers, welcome.storage->certificate, welcome.storage->key) =
        std::tie(first->servers, first->certificate, first->key);
  if (welcome != options_.welcome && !is_restored(welcome))
    parts_.tell("the coordinator's settings have changed. Hint: restart this worker to apply them");
  enrolled_->raise();
  return {};
}

void Agent::keep_reporting() {
  Scheduler& scheduler = parts_.scheduler;
  const std::int64_t interval = options_.welcome.report_interval, look_interval = std::min(interval, busy_interval);
  std::string last;  // what the coordinator has
  std::map<std::string, std::uint64_t> acknowledged;
  for (std::int64_t due = 0;; changed_->wait(look_interval)) {
    Report now = report();
    // Programs that are being closed look as if they had failed.
    if (is_frozen_) return;
    std::string bytes = wire_bytes(now);
    if (bytes == last && scheduler.now() + look_interval / 2 < due) continue;
    const std::int64_t begun = scheduler.now();
    if (last.empty()) now.acknowledged_events = acknowledged;
    Result<std::vector<Share>> shares = send(now);
    if (!shares && shares.error().code() == ErrorCode::not_found) {
      const Result<void> enrolled = enrol_again();
      if (!enrolled && enrolled.error().code() == ErrorCode::already_exists && options_.refused) options_.refused();
      now.acknowledged_events = acknowledged;
      shares = enrolled ? send(now) : enrolled.error();
    }
    note_trouble(shares ? std::string() : shares.error().message());
    last = shares ? std::move(bytes) : std::string();
    if (!shares) continue;
    acknowledged = std::move(now.events);
    due = begun + (shares->empty() ? interval : look_interval);
    if (options_.take_shares) options_.take_shares(std::move(*shares));
  }
}

/// One request at a time, so that no workload comes behind a newer one.
void Agent::keep_listening() {
  for (std::string known; !is_frozen_;) {
    const Result<std::optional<Workload>> workload = parts_.scheduler.awaited<std::optional<Workload>>(
        [&](const auto& done) { uplink_.await_workload(options_.registration.machine, known, done); });
    const std::optional<Welcome> welcome = workload && *workload ? (*workload)->welcome : std::nullopt;
    // Before the term, which another cluster counts anew.
    if (welcome && is_restored(*welcome) && options_.restored) return options_.restored();
    if (workload && *workload && is_current((*workload)->term)) {
      if (welcome && welcome->storage && options_.take_storage) options_.take_storage(*welcome->storage);
      known = (*workload)->version;
      take(**workload);
    } else if ((!workload || *workload) && !is_frozen_) {
      enrolled_->wait(busy_interval);
    }
  }
}

bool Agent::is_restored(const Welcome& welcome) const {
  return welcome.cluster != options_.welcome.cluster || welcome.own_tenant != options_.welcome.own_tenant;
}

/// A leader that has stood still lacks what its successor has placed here, and would have those states removed.
bool Agent::is_current(std::uint64_t term) {
  if (term <= term_) return term == term_;
  term_ = term;
  // With a full disk the workload counts all the same: it is what empties the machine.
  const Result<void> kept = parts_.ledger.change([term](Ledger::Contents& contents) { contents.term = term; });
  if (!kept)
    parts_.tell(with_default_hint("cannot persist the coordinator's term for the next start: " + kept.error().message(),
                                  "the worker keeps running; check the free space and permissions of --state-dir"));
  return true;
}

void Agent::take(const Workload& workload) {
  if (options_.follow) options_.follow(workload.followed);
  std::map<std::string, std::optional<Task>> tasks;
  const Ledger::Contents ledger = parts_.ledger.contents();
  for (const Task& task : workload.tasks) tasks[task.program] = task;
  std::vector<std::pair<std::shared_ptr<Holding>, std::optional<Task>>> assignments;
  {
    const MutexLock lock(mutex_);
    if (is_frozen_) return;
    for (const auto& [program, entry] : ledger.programs) tasks[program];
    for (const auto& [program, holding] : holdings_) tasks[program];
    for (auto& [program, task] : tasks) {
      std::shared_ptr<Holding>& holding = holdings_[program];
      if (holding && !task && holding->is_over()) {
        holdings_.erase(program);
        continue;
      }
      if (!holding) {
        const auto kept = ledger.programs.find(program);
        holding = std::make_shared<Holding>(parts_, program,
                                            kept == ledger.programs.end() ? std::nullopt : std::optional(kept->second),
                                            [changed = changed_] { changed->raise(); });
      }
      assignments.emplace_back(holding, std::move(task));
    }
  }
  for (auto& [holding, task] : assignments) holding->assign(std::move(task), workload.is_stream_full);
}

}  // namespace varpulis::cluster
