#include "live/fetch/split_tracker.h"

#include <algorithm>

#include <fmt/format.h>

#include "data/text.h"

namespace varpulis::live {
namespace {

using catalog::SplitState;

/// A recording that has dropped its oldest entries needs a list near its start.
constexpr std::size_t list_repeat_bytes = 1U << 20U;
/// A longer gap between two reviews is a stall of the pipeline, not a wait for a source.
constexpr std::int64_t review_gap_max = 2 * ns_per_s;
/// Limits a source of many short splits, such as small S3 objects, none of which fills its share.
constexpr std::size_t closed_splits_max = 16;

void drop_drained(std::vector<std::shared_ptr<SplitMeter>>& meters) {
  std::erase_if(meters, [](const auto& each) { return each->bytes() == 0; });
}

std::string expiry_message(const MergePolicy& policy, std::string_view split, SplitState state) {
  return fmt::format(
      "{}: {} has {} for {} (`max_wait`); the other input continues without it, so matches may be missed and absences "
      "may be false. Hint: restore the source, or raise `max_wait`",
      policy.connector, split.empty() ? "the source" : fmt::format("split `{}`", split),
      state == SplitState::unreachable ? "been unreachable" : "not delivered its unread messages",
      data::display(data::Value::duration(static_cast<std::uint64_t>(policy.wait_max))));
}

}  // namespace

void SplitTracker::configure(std::vector<MergePolicy> policies) {
  sources_.resize(policies.size());
  for (std::size_t i = 0; i < policies.size(); ++i) sources_[i].policy = std::move(policies[i]);
  has_changed_ = true;
}

void SplitTracker::start(std::string journaled, std::int64_t now) {
  for (Source& source : sources_) {
    source = {.policy = source.policy,
              .is_unknown = true,
              .called_at = now,
              .waits_expired = source.waits_expired,
              .overflows = source.overflows,
              .task_of = source.task_of};
  }
  journaled_ = std::move(journaled);
  reviewed_at_ = now;
  is_running_ = has_changed_ = true;
}

void SplitTracker::note_started(std::size_t source) {
  if (!sources_[source].has_rounds) change(sources_[source].is_unknown, false);
}

void SplitTracker::note_call(std::size_t source, std::int64_t now) {
  check_stale(sources_[source], now);
  sources_[source].called_at = now;
}

void SplitTracker::check_stale(Source& source, std::int64_t now) {
  if (!source.has_rounds || !source.policy.is_merged || now - source.called_at <= stale_after) return;
  change(source.is_unknown, true);
  change(source.is_round_held, false);
}

bool SplitTracker::begin_round(std::size_t source) {
  Source& own = sources_[source];
  own.is_in_round = true;
  own.round_began_at = own.called_at;
  own.is_surveying = own.is_unknown;
  std::size_t bytes = 0;
  for (const auto& [split, known] : meters_) {
    if (const std::shared_ptr<SplitMeter> meter = known.lock()) bytes += meter->bytes();
  }
  own.may_exceed_share = bytes < budget_bytes_ / 4;
  return own.is_surveying;
}

void SplitTracker::end_round(std::size_t source, bool is_complete) {
  Source& own = sources_[source];
  own.is_in_round = false;
  change(own.is_round_held, false);
  if (is_complete) own.checked_at = own.round_began_at;
  if (!own.is_surveying || !is_complete) return;
  change(own.is_unknown, false);
  if (!own.is_unreachable) own.wait = {};
}

void SplitTracker::set_state(std::size_t source, std::string_view split, SplitState state) {
  Split& own = split_named(sources_[source], split);
  if (own.state != state) own.wait = {};
  change(own.state, state);
  if (state != SplitState::closed) return;
  sources_[source].closed.push_back(own.meter);
  drop_drained(sources_[source].closed);
  sources_[source].splits.erase(std::string(split));
  std::erase_if(meters_, [](const auto& each) { return each.second.expired(); });
}

bool SplitTracker::is_paused(std::size_t source, std::string_view split) {
  Source& own = sources_[source];
  own.can_pause = true;
  Split& asked = split_named(own, split);
  drop_drained(own.closed);
  const bool is_ahead = own.closed.size() >= closed_splits_max && !asked.meter->is_starved(own.policy.lookahead);
  asked.is_paused = own.policy.is_merged && (is_ahead || (is_full(own, asked) && !own.may_exceed_share));
  if (!asked.is_paused) return false;
  own.has_paused = true;
  change(asked.state, SplitState::behind);
  return true;
}

void SplitTracker::select(std::size_t source, std::string_view split) { change(sources_[source].selected, split); }

void SplitTracker::set_connected(std::size_t source, bool is_connected) {
  Source& own = sources_[source];
  if (is_connected && own.is_unreachable) own.wait = {};
  change(own.is_unreachable, !is_connected);
  if (!is_connected && own.has_rounds) change(own.is_unknown, true);
}

void SplitTracker::end(std::size_t source) {
  Source& own = sources_[source];
  own.has_rounds = own.is_in_round = own.is_round_held = own.is_unknown = own.is_unreachable = false;
  for (auto& [name, split] : own.splits) split.state = SplitState::caught_up;
  has_changed_ = true;
}

std::shared_ptr<SplitMeter> SplitTracker::add_batch(std::size_t source, std::string_view part, std::size_t bytes) {
  Source& own = sources_[source];
  Split& split = split_named(own, own.splits_by_part() ? part : std::string_view(own.selected));
  own.has_delivered = true;
  split.meter->arriving_bytes += bytes;
  split.wait.duration = 0;
  change(split.wait.is_expired, false);
  if (own.policy.is_merged && own.is_in_round && own.splits.size() > 1) change(own.is_round_held, true);
  bytes_since_list_ += bytes;
  return split.meter;
}

Activity SplitTracker::activity_of(std::size_t source) const {
  const Source& own = sources_[source];
  if (!own.policy.limits_watermarks || own.is_task() || merged_splits() < 2) return Activity::none;
  return own.splits_by_part() ? Activity::of_part : Activity::of_connector;
}

std::optional<std::int64_t> SplitTracker::checked_until(std::size_t source, std::int64_t now) const {
  const Source& own = sources_[source];
  if (!is_running_ || own.is_round_held) return std::nullopt;
  // After `max_wait` nothing waits for the source any more.
  if (own.wait.is_expired || !own.policy.limits_watermarks) return now;
  if (own.is_unknown || own.is_unreachable) return std::nullopt;
  return own.has_rounds ? own.checked_at : now;
}

bool SplitTracker::has_stale_source(std::int64_t now) const {
  return is_running_ && std::ranges::any_of(sources_, [now](const Source& source) {
           return source.has_rounds && source.policy.is_merged && !source.wait.is_expired &&
                  now - source.called_at > stale_after;
         });
}

SplitTracker::Split& SplitTracker::split_named(Source& source, std::string_view name) {
  if (const auto known = source.splits.find(name); known != source.splits.end()) return known->second;
  has_changed_ = true;
  return source.splits[std::string(name)] = {.meter = meter_of({source.policy.connector, std::string(name)})};
}

std::shared_ptr<SplitMeter> SplitTracker::meter_of(const SplitKey& split) {
  std::weak_ptr<SplitMeter>& known = meters_[split];
  std::shared_ptr<SplitMeter> meter = known.lock();
  if (!meter) known = meter = std::make_shared<SplitMeter>();
  return meter;
}

std::size_t SplitTracker::merged_splits() const {
  std::size_t count = 0;
  for (const Source& source : sources_)
    count += source.policy.is_merged ? std::max<std::size_t>(source.splits.size(), 1) : 0;
  return count;
}

/// A starved split is never full, so the merge cannot wait for one that it has paused.
bool SplitTracker::is_full(const Source& source, const Split& split) const {
  const std::size_t splits = merged_splits();
  return splits > 1 && split.meter->bytes() > budget_bytes_ / splits &&
         !split.meter->is_starved(source.policy.lookahead) && (!source.is_task() || is_ahead_of_lagging_input(source));
}

std::vector<WaitList::Split> SplitTracker::awaited_splits(const Source& source) {
  const bool is_given_up = source.wait.is_expired || (source.is_unreachable && !source.policy.is_needed);
  if (is_given_up && !source.is_round_held) return {};
  if (source.is_round_held || source.is_unknown || (source.is_unreachable && source.splits.empty()))
    return {{.name = std::string(WaitList::unknown_split), .is_unreachable = source.is_unreachable}};
  std::vector<WaitList::Split> awaited;
  for (const auto& [name, split] : source.splits) {
    const bool is_unreachable = source.is_unreachable || split.state == SplitState::unreachable;
    if (!split.wait.is_expired && (is_unreachable ? source.policy.is_needed : split.state == SplitState::behind))
      awaited.push_back({.name = name, .is_unreachable = is_unreachable});
  }
  return awaited;
}

WaitList SplitTracker::make_list() {
  WaitList list;
  is_waiting_ = false;
  for (const Source& source : sources_) {
    if (!source.policy.is_merged || source.is_overflowing || source.is_task()) continue;
    list.connectors.push_back({.name = source.policy.connector,
                               .group = source.policy.group,
                               .selected = source.splits_by_part() ? std::nullopt : std::optional(source.selected),
                               .awaited = awaited_splits(source)});
    if (list.connectors.back().awaited.empty()) continue;
    is_waiting_ = true;
    has_backlog_ = has_backlog_ || !source.is_round_held || source.is_unknown;
  }
  update_horizon();
  list.horizon = horizon_;
  if (!is_waiting_) {
    for (Source& source : sources_) change(source.is_overflowing, false);
  }
  if (horizon_) return list;
  if (!is_waiting_) return {};
  // A single split needs no merge, except with the queued events of splits that have closed or are not announced yet.
  return merged_splits() > 1 || is_holding() ? list : WaitList();
}

std::optional<std::string> SplitTracker::take_wait_list(std::int64_t now) {
  if (!is_running_) return std::nullopt;
  for (Source& source : sources_) check_stale(source, now);
  bool is_due = is_holding() && bytes_since_list_ >= list_repeat_bytes;
  if (std::exchange(has_changed_, false)) {
    if (!is_waiting_) reviewed_at_ = now;  // an idle pipeline is not reviewed
    std::string list = make_list().encode();
    is_due = is_due || list != journaled_;
    journaled_ = std::move(list);
  }
  if (!is_due) return std::nullopt;
  bytes_since_list_ = 0;
  return journaled_;
}

void SplitTracker::review(std::int64_t now, bool is_throttled, std::vector<std::string>& warnings) {
  const std::int64_t gap = now - std::exchange(reviewed_at_, now);
  if (!is_running_ || (!is_waiting_ && !horizon_)) return;
  for (Source& source : sources_) {
    if (!source.policy.is_merged) continue;
    if (!is_throttled) review_waits(source, std::min(gap, review_gap_max), warnings);
    review_overflow(source, warnings);
  }
}

/// Whether any other input can be waiting for a source or split in this state.
bool SplitTracker::holds_others(const Source& source, SplitState state) const {
  if (state != SplitState::unreachable || source.is_task()) return merged_splits() > 1;
  const auto is_in_group = [&](const Source& other) { return other.policy.group == source.policy.group; };
  return source.policy.is_needed && (source.splits.size() > 1 || std::ranges::count_if(sources_, is_in_group) > 1);
}

void SplitTracker::review_waits(Source& source, std::int64_t elapsed, std::vector<std::string>& warnings) {
  const auto extend = [&](Wait& wait, std::string_view split, SplitState state) {
    wait.duration += elapsed;
    // A short `max_wait` must not abandon a backlog between two fetches.
    const std::int64_t wait_min = state == SplitState::behind ? 30 * ns_per_s : 0;
    if (wait.is_expired || wait.duration < std::max(source.policy.wait_max, wait_min)) return;
    change(wait.is_expired, true);
    if (!holds_others(source, state)) return;
    ++source.waits_expired;
    warnings.push_back(expiry_message(source.policy, split, state));
  };
  if (source.is_unreachable || source.is_unknown)
    return extend(source.wait, {}, source.is_unreachable ? SplitState::unreachable : SplitState::behind);
  for (auto& [name, split] : source.splits) {
    if (split.state == SplitState::unreachable ||
        (split.state == SplitState::behind && split.meter->is_starved(source.policy.lookahead)))
      extend(split.wait, name, split.state);
  }
}

void SplitTracker::review_overflow(Source& source, std::vector<std::string>& warnings) {
  // Before its first batch, a source has only restored events, and has had no occasion to ask for a pause.
  if (source.can_pause || !source.has_delivered || source.is_overflowing) return;
  std::size_t bytes = 0;
  for (const auto& [name, split] : source.splits) bytes += split.meter->queued_bytes;
  if (bytes <= budget_bytes_) return;
  change(source.is_overflowing, true);
  ++source.overflows;
  warnings.push_back(fmt::format(
      "{}: more than {} KB of its events are waiting for other input, and this source cannot be paused; they are "
      "processed in arrival order until that input has caught up. Hint: send them through a source that retains "
      "messages, such as Kafka or JetStream",
      source.policy.connector, budget_bytes_ >> 10U));
}

bool SplitTracker::take_resumable(std::size_t source) {
  Source& own = sources_[source];
  if (!std::exchange(own.has_paused, false)) return false;
  bool has_space = false;
  for (auto& [name, split] : own.splits) {
    if (!split.is_paused) continue;
    split.is_paused = own.policy.is_merged && is_full(own, split);
    (split.is_paused ? own.has_paused : has_space) = true;
  }
  return has_space;
}

SplitTracker::Status SplitTracker::status(std::size_t source) const {
  const Source& own = sources_[source];
  Status status{.splits = {}, .waits_expired = own.waits_expired, .overflows = own.overflows};
  const bool is_doubtful = own.is_unreachable || own.is_unknown;
  const SplitState common = own.is_unreachable ? SplitState::unreachable : SplitState::behind;
  const auto add = [&](SplitStatus split, const Wait& wait) {
    if (holds_others(own, split.state)) {
      split.blocking_ns = wait.is_expired ? 0 : wait.duration;
      split.is_wait_expired = wait.is_expired;
    }
    status.splits.push_back(std::move(split));
  };
  if (own.splits.empty() && is_doubtful) add({.name = {}, .state = common}, own.wait);
  for (const auto& [name, split] : own.splits) {
    add({.name = name,
         .state = is_doubtful ? common : split.state,
         .event_time = split.meter->event_time,
         .queued = split.meter->queued},
        is_doubtful ? own.wait : split.wait);
  }
  return status;
}

}  // namespace varpulis::live
