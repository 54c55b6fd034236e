#include "live/merge/split_watermarks.h"

#include <algorithm>

#include <fmt/format.h>

#include "live/calendar.h"
#include "live/merge_policy.h"
#include "runtime/idle_gaps.h"

namespace varpulis::live {
namespace {

/// A split without a name stands for all those of its connector.
bool is_awaited(const SplitKey& split, const WaitList& list) {
  const WaitList::Connector* const connector = list.find(split.connector);
  return connector != nullptr && std::ranges::any_of(connector->awaited, [&](const WaitList::Split& each) {
           return split.split.empty() || each.name == split.split || each.name == WaitList::unknown_split;
         });
}

}  // namespace

void SplitWatermarks::Split::deactivate() {
  is_active = false;
  held_at.reset();
  forwarded.clear();
}

void SplitWatermarks::configure(const plan::Plan& plan) {
  types_ = watermarked_types(plan);
  any_split_.clear();
  for (const sema::BoundSource& source : plan.sources) {
    const auto [types, is_new] = any_split_.try_emplace(source.connector);
    for (std::size_t i = 0; is_new && i < types_.size(); ++i) {
      if (may_come_from_any_split(plan, source, types_[i])) types->second.insert(types_[i]);
    }
  }
  for (auto& [key, split] : splits_) find_limited_types(split);
  update_limits();
}

void SplitWatermarks::find_limited_types(Split& split) const {
  split.limited_types.clear();
  const auto common = any_split_.find(split.key.connector);
  for (std::size_t i = 0; common != any_split_.end() && i < types_.size(); ++i) {
    if (split.types.contains(types_[i]) || common->second.contains(types_[i])) split.limited_types.push_back(i);
  }
}

SplitWatermarks::Split& SplitWatermarks::add_batch(const SplitKey& key, std::int64_t arrival,
                                                   std::span<const std::string> types) {
  const auto [found, is_new] = splits_.try_emplace(key);
  Split& split = found->second;
  if (is_new) split.key = key;
  const std::size_t known_types = split.types.size();
  split.types.insert(types.begin(), types.end());
  if (is_new || split.types.size() != known_types) {
    find_limited_types(split);
    update_limits();
  }
  split.last_arrival = arrival;
  split.is_active = true;
  ++split.batches;
  // No event has passed it, and none can while it has a batch in the merge.
  if (split.reached >= latest_) set_hold(split, std::nullopt);
  return split;
}

void SplitWatermarks::note_released(Split& split, std::span<const std::int64_t> times) {
  for (const std::int64_t time : times) split.reached = std::max(split.reached, time);
  latest_ = std::max(latest_, split.reached);
}

void SplitWatermarks::end_batch(Split& split, std::int64_t time) {
  note_released(split, {&time, 1});
  const bool is_ordered = split.batches > 1 && split.reached == latest_;
  const bool is_plausible = split.reached != INT64_MIN && runtime::between({split.reached}, {latest_}) <= skew_max;
  set_hold(split, split.is_active && !is_ordered && is_plausible ? std::optional(split.reached) : std::nullopt);
  report_lag(split);
}

/// The end of a backlog lags too, but only for a moment.
void SplitWatermarks::report_lag(Split& split) {
  constexpr std::int64_t lag_min = ns_per_minute, duration_min = 10 * ns_per_s;
  if (!split.held_at || split.limited_types.empty() || latest_ - *split.held_at < lag_min)
    return split.lags_since.reset();
  if (!split.lags_since) split.lags_since = split.last_arrival;
  if (split.last_arrival - duration_min < *split.lags_since) return;
  split.lags_since = INT64_MAX;
  warnings_.push_back(fmt::format(
      "{}: the timestamps of {} are {} behind the other input, which delays the rules with a watermark by as much. "
      "Hint: "
      "check the clock and the backlog of its producer",
      split.key.connector, split.key.split.empty() ? "this source" : fmt::format("split `{}`", split.key.split),
      rough_duration(latest_ - *split.held_at)));
}

void SplitWatermarks::remove_batch(Split& split) {
  if (--split.batches == 0 && !split.is_active) splits_.erase(SplitKey(split.key));
}

bool SplitWatermarks::forward(const std::string& route, std::int64_t arrival, data::WatermarkLimits limits) {
  const SplitKey key{route, {}};
  if (limits.empty() && !splits_.contains(key)) return false;
  Split& split = splits_[key];
  split.key = key;
  split.last_arrival = std::max(split.last_arrival, arrival);
  split.is_active = true;
  split.forwarded = std::move(limits);
  find_limited_types(split);
  const data::WatermarkLimits before = limits_;
  update_limits();
  return limits_ != before;
}

void SplitWatermarks::set_hold(Split& split, std::optional<std::int64_t> time) {
  if (std::exchange(split.held_at, time) != time) update_limits();
}

void SplitWatermarks::update_limits() {
  least_.assign(types_.size(), INT64_MAX);
  for (const auto& [key, split] : splits_) {
    for (const auto& [type, time] : split.forwarded) {
      const auto index = static_cast<std::size_t>(std::ranges::find(types_, type) - types_.begin());
      if (index < types_.size()) least_[index] = std::min(least_[index], time.ns);
    }
    if (!split.held_at) continue;
    for (const std::size_t type : split.limited_types) least_[type] = std::min(least_[type], *split.held_at);
  }
  limits_.clear();
  for (std::size_t i = 0; i < types_.size(); ++i) {
    if (least_[i] != INT64_MAX) limits_.push_back({.type = types_[i], .time = {least_[i]}});
  }
}

std::optional<std::int64_t> SplitWatermarks::inactive_from(std::string_view connector) const {
  std::optional<std::int64_t> first;
  for (auto each = splits_.lower_bound({std::string(connector), {}});
       each != splits_.end() && each->first.connector == connector; ++each) {
    if (each->second.is_active) first = std::min(first.value_or(INT64_MAX), each->second.active_until());
  }
  return first;
}

void SplitWatermarks::note_checked(std::string_view connector, std::int64_t time, const WaitList& awaited) {
  for (auto& [key, split] : splits_) {
    if (key.connector != connector || !split.is_active || split.active_until() > time) continue;
    // It has events to come that others may have passed.
    const bool has_queued = split.batches > 0 && (split.held_at || !split.forwarded.empty());
    if (has_queued || is_awaited(key, awaited)) split.last_arrival = time;
    else split.deactivate();
  }
  std::erase_if(splits_, [](const auto& each) { return !each.second.is_active && each.second.batches == 0; });
  update_limits();
}

void SplitWatermarks::clear_holds() {
  for (auto& [key, split] : splits_) split.deactivate();
  limits_.clear();
}

void SplitWatermarks::save(state::SnapshotWriter& to) const {
  to.put(latest_);
  to.put(std::uint64_t{splits_.size()});
  for (const auto& [key, split] : splits_) {
    to.put(key.connector);
    to.put(key.split);
    to.put(split.last_arrival);
    to.put(split.reached);
    to.put(split.held_at.value_or(INT64_MAX));
    to.put(split.is_active);
    to.put(std::uint64_t{split.types.size()});
    for (const std::string& type : split.types) to.put(type);
    to.put(std::uint64_t{split.forwarded.size()});
    for (const auto& [type, time] : split.forwarded) {
      to.put(type);
      to.put(time);
    }
  }
}

bool SplitWatermarks::load(state::SnapshotReader& from) {
  std::uint64_t count = 0;
  if (!from.get(latest_) || !from.get(count)) return false;
  for (; count > 0; --count) {
    Split split;
    std::int64_t held_at = 0;
    std::uint64_t types = 0;
    if (!from.get(split.key.connector) || !from.get(split.key.split) || !from.get(split.last_arrival) ||
        !from.get(split.reached) || !from.get(held_at) || !from.get(split.is_active) || !from.get(types))
      return false;
    for (std::string type; types > 0; --types) {
      if (!from.get(type)) return false;
      split.types.insert(type);
    }
    if (!from.get(types)) return false;
    for (; types > 0; --types) {
      data::WatermarkLimit& limit = split.forwarded.emplace_back();
      if (!from.get(limit.type) || !from.get(limit.time)) return false;
    }
    // Nothing could report that the splits of a removed connector have become inactive.
    if (!any_split_.contains(split.key.connector)) continue;
    if (held_at != INT64_MAX) split.held_at = held_at;
    find_limited_types(split);
    const SplitKey key = split.key;
    splits_.emplace(key, std::move(split));
  }
  update_limits();
  return true;
}

SplitWatermarks::Split* SplitWatermarks::restore_batch(const SplitKey& key) {
  const auto found = splits_.find(key);
  if (found == splits_.end()) return nullptr;
  ++found->second.batches;
  return &found->second;
}

}  // namespace varpulis::live
