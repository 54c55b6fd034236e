#include "live/clock_guard.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

namespace varpulis::live {
namespace {

/// An input that has been ahead for this long, without exception, is trusted again.
constexpr std::int64_t protection_lasts = ns_per_minute;
/// After such a pause, a source may be about to deliver a backlog.
constexpr std::int64_t silence_min = 30 * ns_per_s;

}  // namespace

void ClockGuard::configure(const sema::InputSettings& settings, bool is_connector) {
  is_connector_ = is_connector;
  trusts_clocks_ = settings.trust_clocks;
  ahead_max_ = settings.max_ahead.value_or(ns_per_day);
  delay_max_ = settings.max_delay;
  if (!trusts_clocks_) return;
  is_protecting_ = false;
  if (phase_ == Phase::opening) phase_ = Phase::settled;
}

EventTime ClockGuard::limit(EventTime arrival) const {
  return {arrival.ns > EventTime::max().ns - ahead_max_ ? EventTime::max().ns : arrival.ns + ahead_max_};
}

void ClockGuard::expect(const Arrival& arrival, const data::EpochBuilder& builder) {
  arrival_ = arrival;
  builder_ = &builder;
}

ClockGuard::Times ClockGuard::check(std::string_view type, EventTime timestamp) {
  if (!follows_clock(type, timestamp)) return check(timestamp);
  // Before the first dated event, it has the time that a file would give it.
  const EventTime clock = builder_->clock() == EventTime::min() ? EventTime{0} : builder_->clock();
  return {clock, clock};
}

ClockGuard::Times ClockGuard::check(EventTime timestamp) {
  const std::int64_t at = arrival_.at.ns;
  if (at - std::exchange(last_at_, at) > silence_min) resumed_at_ = at;
  if (trusts_clocks_) return {timestamp, timestamp};
  if (is_undated(timestamp.ns, arrival_)) return check_undated();
  dated_ += dated_ < sample ? 1 : 0;
  if (!is_ahead(timestamp.ns, arrival_.written.ns)) {
    note_punctual();
  } else if (is_outlier(timestamp.ns)) {
    outliers_.push_back({.position = builder_->next_position(),
                         .ahead_ns = timestamp.ns - std::max<std::int64_t>(arrival_.written.ns, 0)});
    return {timestamp, {previous_ == INT64_MIN ? arrival_.written.ns : previous_}};
  }
  previous_ = timestamp.ns;
  if (previous_ >= latest_) {
    latest_ = previous_;
    latest_at_ = at;
  }
  return {timestamp, timestamp};
}

void ClockGuard::note_punctual() {
  punctual_at_ = arrival_.at.ns;
  if (balance_ < sample) ++balance_;
  if (balance_ == sample) is_protecting_ = true;
}

/// Of an event that is ahead of its arrival.
bool ClockGuard::is_outlier(std::int64_t timestamp) {
  if (balance_ > 0) --balance_;
  // An input that runs ahead in small steps, such as a simulator, has no outliers.
  const bool is_jump = is_ahead(timestamp, previous_);
  if (balance_ == 0 && (!is_jump || arrival_.at.ns - punctual_at_ > protection_lasts)) is_protecting_ = false;
  return is_protecting_ && is_jump;
}

ClockGuard::Times ClockGuard::check_undated() {
  const EventTime at = arrival_.at;
  const bool is_among_dated = dated_ >= 2;
  if (dated_ > 0) --dated_;
  note_punctual();
  if (!is_among_dated || latest_ == INT64_MIN) return {at, at};
  EventTime time = at;
  if (delay_max_ > 0 || is_ahead(latest_at_, latest_)) {
    // The input trails the wall clock. Like idle time, the inherited time goes on only after a pause.
    const std::int64_t pause = std::max<std::int64_t>(at.ns - latest_at_ - silence_min, delay_max_) - delay_max_;
    time.ns = std::min(at.ns, latest_ + pause);
  }
  const bool may_precede_backlog = resumed_at_ > latest_at_ && at.ns - resumed_at_ <= tolerance;
  return {time, may_precede_backlog ? std::min(time, EventTime{latest_}) : time};
}

void ClockGuard::begin_protected() {
  phase_ = Phase::settled;
  is_protecting_ = !trusts_clocks_;
  balance_ = sample;
}

void ClockGuard::expect_outlier(EventTime trusted) {
  is_protecting_ = !trusts_clocks_;
  balance_ = sample;
  previous_ = trusted.ns;
}

bool ClockGuard::trusts_peer(EventTime timestamp) {
  const std::size_t outliers = outliers_.size();
  const bool is_trusted = check(timestamp).trusted == timestamp;
  outliers_.resize(outliers);
  return is_trusted;
}

void ClockGuard::preview(EventTime timestamp, const Arrival& arrival) {
  if (phase_ == Phase::settled) return;
  ++previewed_;
  if (is_ahead(timestamp.ns, arrival.written.ns)) {
    ++previewed_ahead_;
    phase_ = Phase::probation;
  } else {
    punctual_at_ = arrival.at.ns;
    // If the very first event turns out to be an outlier, time begins at a punctual one.
    if (previous_ == INT64_MIN) previous_ = timestamp.ns;
  }
  if (phase_ == Phase::probation && ++trial_events_ == sample) end_probation();
  if (phase_ == Phase::opening && previewed_ == sample) begin_protected();
}

void ClockGuard::end_probation() {
  if (phase_ != Phase::probation) return;
  phase_ = Phase::settled;
  const bool has_punctual_successor = trial_events_ > previewed_ahead_;
  if (has_punctual_successor && previewed_ > 2 * previewed_ahead_) begin_protected();
}

std::int64_t ClockGuard::merge_time(std::int64_t timestamp, const Arrival& arrival, std::int64_t previous) const {
  if (trusts_clocks_ || timestamp == INT64_MIN) return timestamp;
  if (previous == INT64_MIN) previous = previous_;
  if (is_undated(timestamp, arrival))
    return previous != INT64_MIN && (dated_ >= 2 || latest_ == INT64_MIN) ? std::min(previous, timestamp) : timestamp;
  return is_protecting_ && is_ahead(timestamp, arrival.written.ns) && is_ahead(timestamp, previous) ? previous
                                                                                                    : timestamp;
}

std::string ClockGuard::save() const {
  std::string text = fmt::format("{} {}", static_cast<int>(phase_), is_protecting_ ? 1 : 0);
  for (const std::int64_t* const number : numbers_of(*this)) text += fmt::format(" {}", *number);
  return text;
}

bool ClockGuard::load(std::string_view text) {
  const auto read = [&text](std::int64_t* number) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *number);
    text.remove_prefix(std::min(text.size(), static_cast<std::size_t>(end - text.data()) + 1));
    return error == std::errc();
  };
  std::int64_t phase = 0, protects = 0;
  if (!read(&phase) || !read(&protects) || phase < 0 || phase > static_cast<std::int64_t>(Phase::settled)) return false;
  phase_ = static_cast<Phase>(phase);
  is_protecting_ = protects != 0 && !trusts_clocks_;
  return std::ranges::all_of(numbers_of(*this), read);
}

}  // namespace varpulis::live
