#include "ops/correlations/timeline_table.h"

#include "data/state_size.h"

namespace varpulis::ops::correlations {
namespace {

constexpr std::size_t sampled_rows = 1024;
// Below this size nothing expires, so a group's events can be delayed by any time.
constexpr std::uint64_t retained_bytes = 4'000'000;
constexpr int expiries_per_row = 2;

Stamp place_in_group(const Timeline& timeline) { return {timeline.anchor, timeline.id}; }

}  // namespace

std::uint32_t TimelineTable::group_of(const data::Value& key) {
  const std::uint32_t id = keys_.find_or_add({&key, 1}).id;
  groups_.resize(keys_.id_end());
  return id;
}

Timeline& TimelineTable::find(const Observation& row) {
  const std::uint32_t id = group_of(row.key);
  Group& group = groups_[id];
  auto found = settings_.at_end ? timespan_at(group, row.time) : merge_in_reach(group, row.time);
  if (found != timelines_.end()) {
    timelines_.splice(timelines_.end(), timelines_, found);
    return *found;
  }
  found = timelines_.emplace(timelines_.end(), settings_);
  found->group = id;
  found->id = serial_ + 1;
  found->anchor = later_by(row.time, settings_.at_end ? settings_.span : 0);
  found->is_open = settings_.at_end;
  group.emplace(place_in_group(*found), found);
  return *found;
}

TimelineTable::Handle TimelineTable::merge_in_reach(Group& group, std::int64_t time) {
  auto largest = timelines_.end();
  auto next = group.lower_bound({.time = earlier_by(time, settings_.reach())});
  while (next != group.end() && next->first.time <= later_by(time, settings_.reach())) {
    auto other = (next++)->second;
    if (largest == timelines_.end() || largest->events.entries().size() < other->events.entries().size())
      std::swap(largest, other);
    if (other == timelines_.end()) continue;
    largest->absorb(*other);
    rows_ += other->events.entries().size();
    erase(other);
  }
  return largest;
}

/// An event shortly before a timespan joins it too. Alone, it would satisfy any upper bound.
TimelineTable::Handle TimelineTable::timespan_at(Group& group, std::int64_t time) {
  const auto next = group.lower_bound({.time = time});
  return next != group.end() && next->first.time <= later_by(time, settings_.reach()) ? next->second : timelines_.end();
}

std::optional<Stamp> TimelineTable::add(Timeline& timeline, const Observation& row) {
  if (timeline.used > 0 && timeline.last_root == row.root && !settings_.is_temporal()) return std::nullopt;
  const Stamp stamp{.time = row.time, .serial = ++serial_};
  rows_ -= timeline.events.entries().size();
  timeline.events.insert(stamp, {.value = row.value, .root = row.root});
  timeline.evidence.add(row, stamp, settings_);
  timeline.kept = row.kept;
  timeline.last_root = row.root;
  const std::int64_t last = timeline.events.last().time;
  if (!settings_.at_end) {
    move_anchor(timeline, last);
    timeline.erase_before(earlier_by(last, settings_.reach() + settings_.span));
  } else if (timeline.is_open) {
    move_anchor(timeline, std::max(last, std::min(timeline.anchor, later_by(row.time, settings_.span))));
  }
  rows_ += timeline.events.entries().size();
  with_evidence_.erase(std::exchange(timeline.used, serial_));
  if (timeline.evidence.bytes() > 0) with_evidence_.emplace_hint(with_evidence_.end(), serial_, &timeline);
  timeline.usual_time = sample_.empty() ? row.time : sample_[sample_.size() / 2];
  sample(row.time);
  return stamp;
}

void TimelineTable::move_anchor(Timeline& timeline, std::int64_t anchor) {
  if (anchor == timeline.anchor) return;
  auto node = groups_[timeline.group].extract(place_in_group(timeline));
  node.key().time = timeline.anchor = anchor;
  groups_[timeline.group].insert(std::move(node));
}

void TimelineTable::recount(Timeline& timeline) {
  bytes_ -= timeline.counted_bytes;
  timeline.counted_bytes = timeline.bytes() + data::state_size(key(timeline));
  bytes_ += timeline.counted_bytes;
}

const Timeline* TimelineTable::previous(const Timeline& timeline) const {
  const Group& group = groups_[timeline.group];
  const auto own = group.find(place_in_group(timeline));
  return own == group.begin() ? nullptr : &*std::prev(own)->second;
}

bool TimelineTable::is_latest(const Timeline& timeline) const {
  return groups_[timeline.group].rbegin()->first == place_in_group(timeline);
}

void TimelineTable::erase(Handle timeline) {
  open_.remove(*timeline);
  with_evidence_.erase(timeline->used);
  rows_ -= timeline->events.entries().size();
  bytes_ -= timeline->counted_bytes;
  groups_[timeline->group].erase(place_in_group(*timeline));
  if (groups_[timeline->group].empty()) keys_.erase(timeline->group);
  timelines_.erase(timeline);
}

void TimelineTable::sample(std::int64_t time) {
  next_sample_.push_back(time);
  if (next_sample_.size() < sampled_rows) return;
  sample_.swap(next_sample_);
  next_sample_.clear();
  std::ranges::sort(sample_);
}

/// Whether the whole sample arrived after its last row, and most of the input has moved on since.
bool TimelineTable::is_idle(const Timeline& timeline) const {
  return !sample_.empty() && serial_ - timeline.used >= 2 * sampled_rows &&
         time_apart(timeline.usual_time, sample_[sample_.size() / 2]) > settings_.reach();
}

bool TimelineTable::is_in_reach(const Timeline& timeline) const {
  const auto is_sampled = [&](std::int64_t time) {
    const auto nearest = std::ranges::lower_bound(sample_, earlier_by(time, settings_.reach()));
    return nearest != sample_.end() && *nearest <= later_by(time, settings_.reach());
  };
  return timeline.is_open || is_sampled(timeline.anchor) || is_sampled(timeline.usual_time);
}

std::uint64_t TimelineTable::expire() {
  std::uint64_t expired = 0;
  for (int i = 0; i < expiries_per_row && bytes_ > retained_bytes && is_idle(timelines_.front()); ++i) {
    if (is_in_reach(timelines_.front())) {
      timelines_.splice(timelines_.end(), timelines_, timelines_.begin());
    } else {
      erase(timelines_.begin());
      ++expired;
    }
  }
  return expired;
}

bool TimelineTable::evict(catalog::Effects& effects) {
  Timeline& oldest = timelines_.front();
  if (is_idle(oldest) && !is_in_reach(oldest)) {
    erase(timelines_.begin());
    effects.count(catalog::Counter::timed_out);
    return false;
  }
  if (!with_evidence_.empty()) {
    Timeline& stripped = *with_evidence_.extract(with_evidence_.begin()).mapped();
    stripped.evidence.clear();
    recount(stripped);
    return false;
  }
  if (timelines_.size() > 1 || oldest.events.entries().size() == 1) {
    erase(timelines_.begin());
  } else {
    oldest.events.erase_first();
    oldest.erase_before(oldest.events.entries().begin()->first.time);
    --rows_;
    recount(oldest);
  }
  effects.count(catalog::Counter::run_evicted);
  return true;
}

void TimelineTable::save(state::SnapshotWriter& to) const {
  put_items(to, serial_, std::uint64_t{timelines_.size()});
  for (const Timeline& timeline : timelines_) {
    to.put(key(timeline));
    timeline.save(to);
  }
  for (const auto* const times : {&sample_, &next_sample_}) {
    to.put(std::uint64_t{times->size()});
    for (const std::int64_t time : *times) to.put(time);
  }
}

Result<void> TimelineTable::load_timeline(state::SnapshotReader& from) {
  data::Value key;
  VARPULIS_CHECK(from.get(key));
  const auto timeline = timelines_.emplace(timelines_.end(), settings_);
  VARPULIS_CHECK(timeline->load(from));
  timeline->group = group_of(key);
  const auto is_issued = [&](const auto& entry) { return entry.first.serial <= serial_; };
  if (timeline->id > serial_ || (timeline->is_open && !settings_.at_end) ||
      !std::ranges::all_of(timeline->events.entries(), is_issued) ||
      !groups_[timeline->group].emplace(place_in_group(*timeline), timeline).second)
    return corrupt_state();
  if (timeline->is_open) open_.add(*timeline);
  if (timeline->evidence.bytes() > 0) with_evidence_[timeline->used] = &*timeline;
  rows_ += timeline->events.entries().size();
  recount(*timeline);
  return {};
}

Result<void> TimelineTable::load(state::SnapshotReader& from) {
  VARPULIS_CHECK(from.get(serial_));
  VARPULIS_CHECK(get_each(from, [&] { return load_timeline(from); }));
  VARPULIS_CHECK(get_each(from, [&] { return from.get(sample_.emplace_back()); }));
  return get_each(from, [&] { return from.get(next_sample_.emplace_back()); });
}

}  // namespace varpulis::ops::correlations
