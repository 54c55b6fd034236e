#include "live/intake_port.h"

#include "live/split_tracker.h"

namespace varpulis::live {

bool Intake::Port::take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) {
  Origin& origin = *intake_.origins_[origin_];
  MessageBatch batch;
  batch.encode(origin.connector, 0, place, messages);
  const MutexLock lock(intake_.mutex_);
  if (!messages.empty()) {
    batch.meter = tracker().add_batch(origin_, place.part, batch.bytes.size());
    intake_.queue_wait_list();
  }
  append(std::move(batch), messages.size());
  // A paused source may still deliver what it has read. It is resumed only at half the limit, so it stays paused.
  origin.has_paused = intake_.waiting_bytes_ >= intake_.pause_bytes() / (origin.has_paused ? 2 : 1);
  // A short round wakes the reader at its end, so that one sync covers its batches and the list that releases them.
  constexpr std::size_t deferred_bytes_max = 64U << 10U;
  if (origin.has_paused || intake_.waiting_bytes_ > deferred_bytes_max || !intake_.splits_->is_round_held(origin_))
    intake_.came();
  return !origin.has_paused;
}

std::uint64_t Intake::Port::add(MessageBatch batch, std::size_t messages, std::uint64_t following) {
  batch.following = following;
  const MutexLock lock(intake_.mutex_);
  return append(std::move(batch), messages);
}

std::uint64_t Intake::Port::append(MessageBatch batch, std::size_t messages) {
  Origin& origin = *intake_.origins_[origin_];
  batch.origin = origin_;
  batch.last = origin.statistics.messages += messages;
  batch.call = ++origin.calls;
  origin.statistics.last_message = intake_.arrivals_.at(intake_.clock_.date(), intake_.clock_.now());
  batch.set_arrival(origin.statistics.last_message);
  intake_.waiting_bytes_ += batch.bytes.size();
  intake_.waiting_.push_back(std::move(batch));
  return origin.statistics.messages;
}

void Intake::Port::end(std::optional<Error> cause) {
  const MutexLock lock(intake_.mutex_);
  --intake_.open_sources_;
  intake_.end_outage(*intake_.origins_[origin_]);
  // A source that has failed may have unread messages, which the next run merges.
  if (cause) tracker().set_connected(origin_, false);
  else tracker().end(origin_);
  if (cause && !intake_.failure_) intake_.failure_ = std::move(*cause);
  intake_.queue_wait_list();
  intake_.came();
}

void Intake::Port::tell(std::string_view text) {
  const MutexLock lock(intake_.mutex_);
  intake_.news_.push_back(fmt::format("{}: {}", intake_.origins_[origin_]->connector, text));
  intake_.came();
}

void Intake::Port::set_connected(bool is_connected) {
  const MutexLock lock(intake_.mutex_);
  Origin& origin = *intake_.origins_[origin_];
  if (is_connected) intake_.end_outage(origin);
  else if (!origin.unreachable_since) origin.unreachable_since = intake_.clock_.now();
  tracker().set_connected(origin_, is_connected);
  publish();
  Statistics::Connector& statistics = origin.statistics;
  if (statistics.is_connected == is_connected) return;
  statistics.is_connected = is_connected;
  statistics.since = intake_.clock_.date();
}

void Intake::Port::set_lag(std::string_view part, std::uint64_t messages) {
  const MutexLock lock(intake_.mutex_);
  auto& lags = intake_.origins_[origin_]->statistics.lags;
  if (const auto known = lags.find(part); known != lags.end()) known->second = messages;
  else lags.emplace(part, messages);
}

void Intake::Port::set_progress(const Report& report) {
  const MutexLock lock(intake_.mutex_);
  tracker().set_progress(origin_, report, intake_.clock_.now());
  publish();
}

void Intake::Port::note_started() {
  const MutexLock lock(intake_.mutex_);
  intake_.splits_->note_started(origin_);
  publish();
}

void Intake::Port::expect_rounds() {
  const MutexLock lock(intake_.mutex_);
  tracker().expect_rounds(origin_);
}

bool Intake::Port::begin_round() {
  const MutexLock lock(intake_.mutex_);
  return tracker().begin_round(origin_);
}

void Intake::Port::end_round(bool is_complete) {
  const MutexLock lock(intake_.mutex_);
  const bool was_held = intake_.splits_->is_round_held(origin_);
  tracker().end_round(origin_, is_complete);
  if (intake_.queue_wait_list() || was_held) intake_.came();
}

void Intake::Port::set_state(std::string_view split, catalog::SplitState state) {
  const MutexLock lock(intake_.mutex_);
  tracker().set_state(origin_, split, state);
  if (!intake_.splits_->is_in_round(origin_)) publish();
}

bool Intake::Port::is_paused(std::string_view split) {
  const MutexLock lock(intake_.mutex_);
  return tracker().is_paused(origin_, split);
}

void Intake::Port::select(std::string_view split) {
  const MutexLock lock(intake_.mutex_);
  tracker().select(origin_, split);
}

SplitTracker& Intake::Port::tracker() {
  intake_.splits_->note_call(origin_, intake_.clock_.now());
  return *intake_.splits_;
}

void Intake::Port::publish() {
  if (intake_.queue_wait_list()) intake_.came();
}

}  // namespace varpulis::live
