#include "cluster/coordinator/roster.h"

namespace varpulis::cluster {

void Roster::enrol(const Registration& registration, std::int64_t now) {
  const MutexLock lock(mutex_);
  heard_[registration.machine] = {.endpoint = registration.endpoint,
                                  .at = now,
                                  .reached_stream_at = now,
                                  .has_counted = registration.is_new_process,
                                  .feature_level = registration.feature_level};
}

void Roster::forget(const std::string& machine) {
  const MutexLock lock(mutex_);
  heard_.erase(machine);
}

bool Roster::knows(const std::string& machine) const {
  const MutexLock lock(mutex_);
  return heard_.contains(machine);
}

std::optional<std::uint64_t> Roster::feature_level(const std::string& machine) const {
  const MutexLock lock(mutex_);
  const auto found = heard_.find(machine);
  if (found == heard_.end()) return std::nullopt;
  return found->second.feature_level;
}

Result<std::map<std::string, std::uint64_t>> Roster::hear(const std::string& machine,
                                                          std::shared_ptr<const Report> report, std::int64_t now) {
  const MutexLock lock(mutex_);
  const auto found = heard_.find(machine);
  if (found == heard_.end() || (report && report->token != found->second.endpoint.token))
    return Error(ErrorCode::not_found,
                 fmt::format("worker {} is not registered with this coordinator and must register again. Hint: a "
                             "running worker does so automatically; if this persists, restart it",
                             machine));
  Heard& heard = found->second;
  heard.at = now;
  std::map<std::string, std::uint64_t> events;
  if (!report || (heard.report && report->sequence <= heard.report->sequence)) return events;
  if (std::exchange(heard.has_counted, true) || report->acknowledged_events) events = report->events;
  // A new leader counts what the worker has accepted since its predecessor last answered.
  const auto* const counted = heard.report                  ? &heard.report->events
                              : report->acknowledged_events ? &*report->acknowledged_events
                                                            : nullptr;
  for (auto& [tenant, count] : events) {
    if (counted != nullptr && counted->contains(tenant)) count -= std::min(count, counted->at(tenant));
  }
  if (report->reaches_stream) heard.reached_stream_at = now;
  heard.tasks.clear();
  for (const TaskReport& task : report->tasks) heard.tasks.push_back(&task);
  // Of two with one number the later one counts.
  std::ranges::reverse(heard.tasks);
  std::ranges::stable_sort(heard.tasks, {}, &TaskReport::number);
  heard.has_ailing = std::ranges::any_of(report->tasks, [this](const TaskReport& task) {
    return task.phase == TaskReport::Phase::spent || task.journal_wait >= timeout_;
  });
  heard.report = std::move(report);
  return events;
}

void Roster::excuse(std::int64_t now) {
  const MutexLock lock(mutex_);
  listens_since_ = now;
}

MachineView Roster::view(std::shared_ptr<const tenancy::Machine> machine, std::int64_t now) const {
  const MutexLock lock(mutex_);
  const auto found = heard_.find(machine->id);
  MachineView view{.record = std::move(machine), .silence = now - listens_since_};
  view.is_silent = view.silence > timeout_;
  if (found == heard_.end()) return view;
  const Heard& heard = found->second;
  view.report = heard.report;
  view.has_ailing = heard.has_ailing;
  view.endpoint = heard.endpoint;
  view.is_cut_off = heard.report && heard.at - std::max(heard.reached_stream_at, listens_since_) > timeout_;
  view.silence = now - heard.at;
  view.is_silent = (view.is_silent && view.silence > timeout_) || (heard.report && heard.report->is_leaving);
  return view;
}

std::shared_ptr<const TaskReport> Roster::task(const std::string& machine, std::uint32_t number,
                                               std::uint64_t generation) const {
  const MutexLock lock(mutex_);
  const auto heard = heard_.find(machine);
  if (heard == heard_.end()) return nullptr;
  const std::vector<const TaskReport*>& tasks = heard->second.tasks;
  const auto task = std::ranges::lower_bound(tasks, number, {}, &TaskReport::number);
  if (task == tasks.end() || (*task)->number != number || (*task)->generation != generation) return nullptr;
  return {heard->second.report, *task};
}

}  // namespace varpulis::cluster
