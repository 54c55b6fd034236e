#include "server/known_numbers.h"

#include <algorithm>
#include <chrono>

#include "server/health/memory_issue.h"
#include "server/programs.h"

namespace varpulis::server {

std::vector<KnownNumbers::Known> KnownNumbers::ask(std::span<const std::shared_ptr<const tenancy::Program>> programs) {
  const std::int64_t begun = clock_.now();
  std::vector<std::shared_ptr<Entry>> asked;
  for (const std::shared_ptr<const tenancy::Program>& program : programs) asked.push_back(ask_one(program->id, begun));
  MutexLock lock(shared_->mutex);
  const auto is_awaited = [begun](const std::shared_ptr<Entry>& entry) {
    return entry && entry->asked_at && begun - *entry->asked_at < patience_ns;
  };
  shared_->answered.wait_for(lock, std::chrono::nanoseconds(patience_ns), [&] { return std::ranges::none_of(asked, is_awaited); });
  std::vector<Known> all;
  all.reserve(asked.size());
  for (const std::shared_ptr<Entry>& entry : asked) all.push_back(entry ? known(*entry, clock_.now()) : Known());
  lock.unlock();
  for (std::size_t i = 0; i < all.size(); ++i) all[i].status = worker_.status(programs[i]->id);
  return all;
}

std::shared_ptr<KnownNumbers::Entry> KnownNumbers::ask_one(const std::string& id, std::int64_t now) {
  const std::optional<hosting::Status> status = worker_.status(id);
  if (!status) return nullptr;
  MutexLock lock(shared_->mutex);
  std::shared_ptr<Entry> entry = shared_->entry(id, status->run);
  if (entry->asked_at || (entry->numbers && now - entry->told_at < fresh_ns)) return entry;
  entry->asked_at = now;
  ++entry->requests;
  lock.unlock();  // the worker may answer on this thread
  worker_.call(hosting::NumbersCall{id}, [shared = shared_, entry, &clock = clock_](Result<hosting::Numbers> numbers) {
    {
      const MutexLock guard(shared->mutex);
      entry->has_request_failed = !numbers;
      if (numbers) take(*entry, std::move(*numbers), clock.now(), clock.date());
      entry->asked_at.reset();
    }
    shared->answered.notify_all();
  });
  return entry;
}

void KnownNumbers::sample(const std::string& id) {
  const std::optional<hosting::Status> status = worker_.status(id);
  if (status && status->state == hosting::Status::State::paused) {
    // The time of a pause is not silence.
    const MutexLock guard(shared_->mutex);
    shared_->entry(id, status->run)->history.silence = SilenceWatch();
  }
  if (!status || status->state != hosting::Status::State::running || !status->waits_for.empty()) return;
  const std::uint64_t activity = status->events + status->outputs + status->bad_records;
  MutexLock lock(shared_->mutex);
  const std::shared_ptr<Entry> entry = shared_->entry(id, status->run);
  // A lag changes without any activity.
  const bool is_idle = entry->sampled_activity == activity && entry->lag.input == 0 && entry->lag.sinks == 0;
  if (entry->asked_at || entry->is_sampling || is_idle) return;
  entry->is_sampling = true;
  const std::uint64_t requests = entry->requests;
  lock.unlock();  // the worker may answer on this thread
  worker_.call(hosting::NumbersCall{id},
               [shared = shared_, entry, activity, requests, &clock = clock_](const Result<hosting::Numbers>& numbers) {
                 const MutexLock guard(shared->mutex);
                 entry->is_sampling = false;
                 // If a later request has overtaken this one, the counters would appear to have been reset.
                 if (!numbers || entry->requests != requests) return;
                 entry->sampled_activity = activity;
                 observe(*entry, *numbers, clock.now(), clock.date());
               });
}

void KnownNumbers::record_rates(const tenancy::Program& program) {
  const std::optional<hosting::Status> status = worker_.status(program.id);
  if (!status) return;
  const std::int64_t date = clock_.date();
  const MutexLock lock(shared_->mutex);
  const std::shared_ptr<Entry> entry = shared_->entry(program.id, status->run);
  if (status->state != hosting::Status::State::running || status->is_taking_up) return entry->rates.interrupt();
  // A new pipeline may have processed events before its first sample.
  if (entry->rates.is_new() && date - program.created_at < RateHistory::interval)
    entry->rates.observe({.date = program.created_at, .lag = {}});
  RateHistory::Lag lag = entry->lag;
  // What was waiting keeps waiting while a busy pipeline does not answer.
  const std::int64_t unanswered = entry->is_sampling || entry->asked_at ? clock_.now() - entry->observed_at : 0;
  if (lag.input > 0) lag.input += unanswered;
  if (lag.sinks > 0) lag.sinks += unanswered;
  entry->rates.observe({.date = date, .events = status->events, .results = status->outputs, .lag = lag});
}

std::vector<RateHistory::Point> KnownNumbers::rates(const std::string& id) const {
  const MutexLock lock(shared_->mutex);
  const auto found = shared_->entries.find(id);
  return found == shared_->entries.end() ? std::vector<RateHistory::Point>()
                                         : found->second->rates.points(clock_.date());
}

std::vector<std::string> KnownNumbers::take_warnings(const std::string& id) {
  const MutexLock lock(shared_->mutex);
  const auto found = shared_->entries.find(id);
  return found == shared_->entries.end() ? std::vector<std::string>()
                                         : found->second->history.evictions.take_warnings();
}

void KnownNumbers::sweep() {
  constexpr std::int64_t sweep_interval = 10 * ns_per_s;
  const MutexLock lock(shared_->mutex);
  if (clock_.now() - shared_->swept_at < sweep_interval) return;
  shared_->swept_at = clock_.now();
  std::erase_if(shared_->entries, [this](const auto& each) { return !worker_.status(each.first); });
}

PipelineHistories KnownNumbers::histories() const {
  const MutexLock lock(shared_->mutex);
  PipelineHistories all = shared_->restored;
  for (const auto& [id, entry] : shared_->entries) all[id] = entry->history;
  return all;
}

void KnownNumbers::restore(PipelineHistories stored) {
  const MutexLock lock(shared_->mutex);
  shared_->restored = std::move(stored);
}

std::shared_ptr<KnownNumbers::Entry> KnownNumbers::Shared::entry(const std::string& id, std::uint64_t run) {
  std::shared_ptr<Entry>& kept = entries[id];
  if (!kept || kept->run != run) {
    const std::shared_ptr<Entry> former = std::exchange(kept, std::make_shared<Entry>());
    if (former) kept->history = former->history;  // a failover must not hide a dead source
    else if (auto stored = restored.extract(id)) kept->history = std::move(stored.mapped());
    if (former) kept->rates = std::move(former->rates);
    kept->rates.interrupt();
    kept->run = run;
  }
  return kept;
}

void KnownNumbers::observe(Entry& entry, const hosting::Numbers& numbers, std::int64_t now, std::int64_t date) {
  entry.history.silence.observe(numbers, date);
  entry.history.evictions.observe(numbers, date);
  entry.losses.observe(numbers, date);
  entry.order.observe(numbers, date);
  entry.lag = {.input = numbers.input.behind_ns};
  entry.observed_at = now;
  const std::vector<Progress> before = std::exchange(entry.sinks, {});
  for (const live::SinkStatistics& sink : numbers.sinks) {
    entry.lag.sinks = std::max(entry.lag.sinks, sink.oldest_row_ns);
    Progress progress{.settled = sink.sent + sink.refused, .is_waiting = sink.waiting > 0, .since = now};
    // Another version of the program may have other sinks; then it begins anew.
    if (before.size() == numbers.sinks.size()) {
      const Progress& last = before[entry.sinks.size()];
      if (progress.is_waiting && last.is_waiting && progress.settled == last.settled) progress.since = last.since;
    }
    entry.sinks.push_back(progress);
  }
}

void KnownNumbers::take(Entry& entry, hosting::Numbers numbers, std::int64_t now, std::int64_t date) {
  observe(entry, numbers, now, date);
  entry.numbers = std::make_shared<const hosting::Numbers>(std::move(numbers));
  entry.told_at = now;
  entry.date = date;
}

KnownNumbers::Known KnownNumbers::known(const Entry& entry, std::int64_t now) {
  Known known{.numbers = entry.numbers, .date = entry.date, .told_at = entry.told_at, .unanswered = entry.asked_at ? now - *entry.asked_at : 0, .stalls = {}};
  for (const Progress& progress : entry.sinks) known.stalls.push_back(entry.told_at - progress.since);
  known.has_request_failed = entry.has_request_failed;
  if (entry.numbers && entry.numbers->memory) known.input_issues.push_back(memory_issue(*entry.numbers->memory));
  entry.history.silence.add_issues(known.input_issues, entry.date);
  entry.history.evictions.add_issues(known.input_issues, entry.date);
  entry.losses.add_issues(known.input_issues, entry.date);
  if (!entry.numbers) return known;
  for (const hosting::Cause& conflict : entry.numbers->key_conflicts) known.input_issues.push_back({.cause = conflict});
  for (const live::ColumnSample& column : entry.numbers->columns) {
    if (!column.is_missing()) continue;
    known.input_issues.push_back({.cause = {"column_missing", live::missing_column_message(column)},
                                  .event_type = column.type,
                                  .count = column.events});
  }
  entry.order.add_issues(known.input_issues, *entry.numbers, entry.date);
  return known;
}

ProgramFacts KnownNumbers::Known::facts(const tenancy::Program& program) const {
  using State = hosting::Status::State;
  const State reported = status ? status->state : State::stopped;
  hosting::Cause failure = Programs::failure_of(program, status);
  if (!status && failure.empty())
    failure.message = "the server could not start the pipeline. Hint: see the server's startup log for the cause";
  hosting::Cause waits_for = status ? status->waits_for : hosting::Cause();
  // The numbers do not show that a backfill keeps the sources closed.
  if (status && waits_for.empty() && status->stall.code == "backlog") waits_for = status->stall;
  return {.name = program.name,
          .state = Programs::is_paused(program, status) ? State::paused : reported,
          .failure = std::move(failure),
          .numbers = numbers.get(),
          .unanswered = unanswered,
          .stalls = stalls,
          .waits_for = std::move(waits_for),
          .degradation = status ? status->degradation : hosting::Cause(),
          .stall = status ? status->stall : hosting::Cause(),
          .has_request_failed = has_request_failed,
          .input_issues = input_issues};
}

}  // namespace varpulis::server
