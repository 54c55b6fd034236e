#include "live/fetch/fetcher_port.h"

#include <fmt/format.h>

namespace varpulis::live {

bool Fetcher::Port::take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) {
  MessageBatch batch;
  batch.encode(input_.spec.connector, 0, place, messages);
  const MutexLock lock(fetcher_.mutex_);
  if (!messages.empty()) {
    batch.meter = tracker().add_batch(index_, place.part, batch.bytes.size());
    batch.set_activity(fetcher_.splits_.activity_of(index_));
    fetcher_.queue_wait_list();
  }
  fetcher_.queue(input_, std::move(batch), messages.size());
  // A paused source may still deliver what it has read. It is resumed only at half the limit, so it stays paused.
  input_.is_paused = fetcher_.queue_bytes_ >= fetcher_.pause_bytes() / (input_.is_paused ? 2 : 1);
  input_.resumed_at.reset();
  // A short round wakes the reader at its end, so that one sync covers its batches and the list that releases them.
  constexpr std::size_t deferred_bytes_max = 64U << 10U;
  if (input_.is_paused || fetcher_.queue_bytes_ > deferred_bytes_max || !fetcher_.splits_.is_round_held(index_))
    fetcher_.notify();
  return !input_.is_paused;
}

void Fetcher::Port::end(std::optional<Error> cause) {
  const MutexLock lock(fetcher_.mutex_);
  --fetcher_.open_sources_;
  fetcher_.end_outage(input_);
  // A source that has failed may have unread messages, which the next run merges.
  if (cause) tracker().set_connected(index_, false);
  else tracker().end(index_);
  if (cause && !fetcher_.failure_) fetcher_.failure_ = std::move(*cause);
  fetcher_.queue_wait_list();
  fetcher_.notify();
}

void Fetcher::Port::tell(std::string_view text) {
  const MutexLock lock(fetcher_.mutex_);
  fetcher_.notes_.push_back(fmt::format("{}: {}", input_.spec.connector, text));
  fetcher_.notify();
}

void Fetcher::Port::set_connected(bool is_connected) {
  const MutexLock lock(fetcher_.mutex_);
  if (is_connected) fetcher_.end_outage(input_);
  else if (!input_.unreachable_since) input_.unreachable_since = fetcher_.clock_.now();
  tracker().set_connected(index_, is_connected);
  publish();
  IntakeStatistics::Connector& statistics = input_.statistics;
  if (statistics.is_connected == is_connected) return;
  statistics.is_connected = is_connected;
  statistics.since = fetcher_.clock_.date();
}

void Fetcher::Port::set_lag(std::string_view part, std::uint64_t messages) {
  const MutexLock lock(fetcher_.mutex_);
  auto& lags = input_.statistics.lags;
  if (const auto known = lags.find(part); known != lags.end()) known->second = messages;
  else lags.emplace(part, messages);
}

void Fetcher::Port::set_progress(const Report& report) {
  const MutexLock lock(fetcher_.mutex_);
  tracker().set_progress(index_, report, fetcher_.clock_.now());
  publish();
}

void Fetcher::Port::note_started() {
  const MutexLock lock(fetcher_.mutex_);
  fetcher_.splits_.note_started(index_);
  publish();
}

void Fetcher::Port::expect_rounds() {
  const MutexLock lock(fetcher_.mutex_);
  tracker().expect_rounds(index_);
}

bool Fetcher::Port::begin_round() {
  const MutexLock lock(fetcher_.mutex_);
  return tracker().begin_round(index_);
}

void Fetcher::Port::end_round(bool is_complete) {
  const MutexLock lock(fetcher_.mutex_);
  const bool was_held = fetcher_.splits_.is_round_held(index_);
  tracker().end_round(index_, is_complete);
  const bool has_changed = fetcher_.queue_wait_list();
  if (fetcher_.queue_check(input_) || has_changed || was_held) fetcher_.notify();
}

void Fetcher::Port::set_state(std::string_view split, catalog::SplitState state) {
  const MutexLock lock(fetcher_.mutex_);
  tracker().set_state(index_, split, state);
  if (!fetcher_.splits_.is_in_round(index_)) publish();
}

bool Fetcher::Port::is_paused(std::string_view split) {
  const MutexLock lock(fetcher_.mutex_);
  return tracker().is_paused(index_, split);
}

void Fetcher::Port::select(std::string_view split) {
  const MutexLock lock(fetcher_.mutex_);
  tracker().select(index_, split);
}

SplitTracker& Fetcher::Port::tracker() {
  fetcher_.splits_.note_call(index_, fetcher_.clock_.now());
  return fetcher_.splits_;
}

void Fetcher::Port::publish() {
  if (fetcher_.queue_wait_list()) fetcher_.notify();
}

}  // namespace varpulis::live
