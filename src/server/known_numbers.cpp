#include "server/known_numbers.h"

#include <algorithm>
#include <chrono>

#include "server/programs.h"

namespace varpulis::server {

std::vector<KnownNumbers::Known> KnownNumbers::ask(std::span<const std::shared_ptr<const tenancy::Program>> programs) {
  constexpr std::int64_t sweep_interval = 10 * ns_per_s;
  const std::int64_t begun = clock_.now();
  std::vector<std::shared_ptr<Entry>> asked;
  for (const std::shared_ptr<const tenancy::Program>& program : programs) asked.push_back(ask_one(program->id, begun));
  MutexLock lock(shared_->mutex);
  if (begun - shared_->swept_at >= sweep_interval) {
    shared_->swept_at = begun;
    std::erase_if(shared_->entries, [this](const auto& each) { return !worker_.status(each.first); });
  }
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
  std::shared_ptr<Entry>& kept = shared_->entries[id];
  if (!kept || kept->run != status->run) {
    kept = std::make_shared<Entry>();
    kept->run = status->run;
  }
  std::shared_ptr<Entry> entry = kept;
  if (entry->asked_at || (entry->numbers && now - entry->told_at < fresh_ns)) return entry;
  entry->asked_at = now;
  lock.unlock();  // the worker may answer on this thread
  worker_.call(hosting::NumbersCall{id}, [shared = shared_, entry, &clock = clock_](Result<hosting::Numbers> numbers) {
    {
      const MutexLock guard(shared->mutex);
      if (numbers) take(*entry, std::move(*numbers), clock.now(), clock.date());
      entry->asked_at.reset();
    }
    shared->answered.notify_all();
  });
  return entry;
}

void KnownNumbers::take(Entry& entry, hosting::Numbers numbers, std::int64_t now, std::int64_t date) {
  const std::vector<Progress> before = std::exchange(entry.sinks, {});
  for (const live::SinkStatistics& sink : numbers.sinks) {
    Progress progress{.settled = sink.sent + sink.refused, .is_waiting = sink.waiting > 0, .since = now};
    // Another version of the program may have other sinks; then it begins anew.
    if (before.size() == numbers.sinks.size()) {
      const Progress& last = before[entry.sinks.size()];
      if (progress.is_waiting && last.is_waiting && progress.settled == last.settled) progress.since = last.since;
    }
    entry.sinks.push_back(progress);
  }
  entry.numbers = std::make_shared<const hosting::Numbers>(std::move(numbers));
  entry.told_at = now;
  entry.date = date;
}

KnownNumbers::Known KnownNumbers::known(const Entry& entry, std::int64_t now) {
  Known known{.numbers = entry.numbers, .date = entry.date, .told_at = entry.told_at, .unanswered = entry.asked_at ? now - *entry.asked_at : 0, .stalls = {}};
  for (const Progress& progress : entry.sinks) known.stalls.push_back(entry.told_at - progress.since);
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
          .degradation = status ? status->degradation : hosting::Cause()};
}

}  // namespace varpulis::server
