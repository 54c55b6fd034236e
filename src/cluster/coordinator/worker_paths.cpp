#include "cluster/coordinator/worker_paths.h"

#include <set>

#include "cluster/calls.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t probe_interval_max = 750 * ns_per_ms;
constexpr std::int64_t probe_timeout = 4 * ns_per_s;  // longer than a pause of 3 s
/// One failure can be a stale connection, and a process that restarts at once keeps its pipelines.
constexpr std::size_t failures_of_dead_worker = 3;

/// Without a token for a worker that has not registered with this leader.
Endpoint probed_endpoint(const MachineView& machine) {
  return machine.endpoint.url.empty() ? Endpoint{.url = machine.record->address} : machine.endpoint;
}

std::optional<Endpoint> forwarding_candidate(const View& view, const Endpoint& target, std::size_t& tried) {
  for (std::size_t left = view.machines.size(); left > 0; --left) {
    const MachineView& each = view.machines[tried++ % view.machines.size()];
    if (each.report && !each.is_lost() && !each.path.is_interrupted && each.endpoint.url != target.url)
      return each.endpoint;
  }
  return std::nullopt;
}

}  // namespace

WorkerPaths::WorkerPaths(Link& direct, Scheduler& scheduler, const Options& options)
    : direct_(direct),
      scheduler_(scheduler),
      options_(options),
      interval_(std::min(probe_interval_max, options.timeout / 4)) {}

void WorkerPaths::send(const Endpoint& worker, std::string_view name, std::string bytes, Done<std::string> done) {
  MutexLock lock(mutex_);
  const auto found = workers_.find(worker.url);
  const std::optional<Endpoint> via = found == workers_.end() ? std::nullopt : found->second.via;
  lock.unlock();
  send_via(via, worker, name, std::move(bytes), std::move(done));
}

void WorkerPaths::send_via(const std::optional<Endpoint>& via, const Endpoint& worker, std::string_view name,
                           std::string bytes, Done<std::string> done) {
  if (!via) return direct_.send(worker, name, std::move(bytes), std::move(done));
  direct_.call(*via, ForwardCall{.target = worker, .call = std::string(name), .bytes = std::move(bytes)},
               std::move(done));
}

void WorkerPaths::probe(const View& view) {
  std::vector<Probe> probes;
  std::set<std::string> probed;
  MutexLock lock(mutex_);
  for (const MachineView& each : view.machines) {
    // After an orderly start of the cluster, workers have the whole heartbeat timeout to start too.
    const bool is_inherited = options_.vacancy > 0 && !each.record->disk.empty() && each.endpoint.url.empty();
    if (each.is_silent || (!each.report && !is_inherited)) continue;
    const Endpoint endpoint = probed_endpoint(each);
    if (probed.insert(endpoint.url).second) plan_probes(endpoint, view, probes);
  }
  std::erase_if(workers_, [&probed](const auto& each) { return !probed.contains(each.first); });
  lock.unlock();
  for (const Probe& each : probes) {
    send_via(each.via, each.target, ProbeCall::name, wire_bytes(ProbeCall{.is_retry = each.is_retry}),
             [this, each](const Result<std::string>& answer) { note_answer(each, answer); });
  }
}

void WorkerPaths::plan_probes(const Endpoint& endpoint, const View& view, std::vector<Probe>& probes) {
  const std::int64_t now = scheduler_.now();
  Worker& worker = workers_[endpoint.url];
  if (worker.endpoint != endpoint) worker = {.endpoint = endpoint};
  if (now >= worker.direct.due) probes.push_back(begin_probe(worker, std::nullopt));

  const bool is_down = now - worker.direct.unanswered_since.value_or(now) >= probe_timeout;
  if (!is_down || now < worker.forwarded.due) return;
  if (worker.via && worker.forwarded.unanswered_since) worker.via.reset();
  if (auto via = worker.via ? worker.via : forwarding_candidate(view, endpoint, worker.candidates_tried))
    probes.push_back(begin_probe(worker, std::move(via)));
}

WorkerPaths::Probe WorkerPaths::begin_probe(Worker& worker, std::optional<Endpoint> via) {
  const std::int64_t now = scheduler_.now();
  Probes& probes = via ? worker.forwarded : worker.direct;
  const bool is_retry = probes.unanswered_since.has_value();
  probes.due = now + probe_timeout;
  probes.unanswered_since = probes.unanswered_since.value_or(now);
  probes.pending = ++probes_;
  return {.number = probes.pending, .target = worker.endpoint, .via = std::move(via), .is_retry = is_retry};
}

void WorkerPaths::note_answer(const Probe& probe, const Result<std::string>& answer) {
  const std::int64_t now = scheduler_.now();
  const MutexLock lock(mutex_);
  const auto found = workers_.find(probe.target.url);
  if (found == workers_.end() || found->second.endpoint != probe.target) return;
  Worker& worker = found->second;
  Probes& probes = probe.via ? worker.forwarded : worker.direct;
  // Any direct response shows a live process: an earlier release rejects the call, and so does a missing token.
  const bool is_reached = answer || (!probe.via && answer.error().code() != ErrorCode::io);
  if (probe.number == probes.pending) {
    probes.pending = 0;
    probes.due = now + interval_;
    if (!is_reached) ++probes.failures;
  } else if (probe.via) {
    return;
  }
  if (!is_reached) return;
  const bool was_down = now - probes.unanswered_since.value_or(now) >= probe_timeout;
  if (std::exchange(worker.via, probe.via) != probe.via || was_down) worker.version = probe.number;
  probes.unanswered_since.reset();
  probes.failures = 0;
  if (!probe.via) worker.forwarded = {};
  worker.has_answered = true;
}

void WorkerPaths::excuse() {
  const MutexLock lock(mutex_);
  for (auto& [url, worker] : workers_) worker.direct = {};
}

MachineView::Path WorkerPaths::path_to(const MachineView& machine) const {
  const Endpoint endpoint = probed_endpoint(machine);
  const std::int64_t now = scheduler_.now();
  const MutexLock lock(mutex_);
  const auto found = workers_.find(endpoint.url);
  if (found == workers_.end() || found->second.endpoint != endpoint) return {};
  const Worker& worker = found->second;
  if (worker.via) return {.is_forwarded = true, .version = worker.version};
  const std::int64_t unanswered = now - worker.direct.unanswered_since.value_or(now);
  // A worker that was lost together with the last leader has been silent while the lease ran out.
  const bool is_inherited = !machine.report && !worker.has_answered && unanswered >= probe_timeout;
  const bool is_unreachable = worker.direct.failures >= failures_of_dead_worker ||
                              unanswered + (is_inherited ? options_.vacancy : 0) > options_.timeout;
  return {.is_interrupted = is_unreachable || unanswered >= probe_timeout,
          .is_unreachable = is_unreachable,
          .version = worker.version};
}

}  // namespace varpulis::cluster
