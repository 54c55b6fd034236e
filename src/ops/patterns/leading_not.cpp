#include "ops/patterns/leading_not.h"

#include <algorithm>
#include <bit>

#include "catalog/pattern_forms.h"
#include "data/resident_bytes.h"
#include "ops/rows/saturated_time.h"

namespace varpulis::ops {

using data::Value;

namespace {

// Of the word that a stretch of time begins with in a snapshot; the upper half is the number of its event.
constexpr std::uint64_t stretch_is_latest = 1, stretch_has_copy = 2;
constexpr unsigned stretch_row_at = 32;

}  // namespace

LeadingNot::LeadingNot(const MatchPlan& match, const catalog::PatternPart& alternative, std::uint32_t silence)
    : match_(match),
      item_(silence),
      within_(static_cast<std::int64_t>(std::min<std::uint64_t>(match.description->steps[silence].within.value_or(0), INT64_MAX))),
      keys_(1),
      captured_(match.description->slots.size()) {
  const catalog::PatternDescription& pattern = *match.description;
  (void)for_each_first_step(pattern, alternative, [this](std::uint32_t step) { openers_ |= std::uint64_t{1} << step; });
  takes_one_ = std::has_single_bit(openers_) && !pattern.steps[static_cast<std::size_t>(std::countr_zero(openers_))].repeats();
  const pattern::Condition& condition = match.programs.front().steps[silence].condition;
  equalities_ = condition.keys;
  equalities_.insert(equalities_.end(), condition.equalities.begin(), condition.equalities.end());
  compares_ = condition.residual;
  keeps_events_ = compares_ || pattern.siblings == catalog::Siblings::apart;
  key_.resize(1 + equalities_.size());
  keys_ = data::KeyTable(key_.size());
}

std::uint64_t LeadingNot::take(std::uint32_t event, MatchEvents& events) {
  if (!events.is_outlier(event)) now_ = std::max(now_, events.times[event]);
  const std::uint64_t own = std::uint64_t{1} << item_;
  const std::uint64_t items = events.items[event];
  if ((items & (own | openers_)) == 0) return items;
  if (events.positions[event] != position_) settle_position(events.positions[event]);
  forget(events);
  std::uint64_t left = items & ~own;
  if ((items & openers_) != 0 && !is_silent(event, events)) left = takes_one_ ? left & ~openers_ : left | own;
  if ((items & own) != 0) hear(event, events);
  return left;
}

/// The partition, and what the condition says is equal; false: something of that is missing, so that it is never equal.
bool LeadingNot::find_key(std::uint32_t event, bool is_first, const MatchEvents& events) {
  key_.front() = events.partition_column ? events.partition_column->value(event) : Value();
  for (std::size_t k = 0; k < equalities_.size(); ++k) {
    key_[k + 1] = is_first ? events.slot(equalities_[k].slot, event) : events.key(equalities_[k].column, event);
    if (key_[k + 1].is_missing()) return false;
  }
  return true;
}

bool LeadingNot::is_silent(std::uint32_t event, MatchEvents& events) {
  if (!find_key(event, true, events)) return true;
  const std::int64_t time = events.times[event];
  if (compares_) {
    for (std::uint32_t slot = 0; slot < captured_.size(); ++slot) {
      captured_[slot] = (openers_ >> match_.description->slots[slot].step & 1U) != 0 ? events.slot(slot, event) : Value();
    }
  }
  // An event without the key of the partition concerns all of them.
  for (const bool of_all : {false, true}) {
    if (of_all && std::exchange(key_.front(), Value()).is_missing()) break;
    if (time < now_ && time <= forgotten_.until(key_class())) {
      ++out_of_order_;
      return false;
    }
    const data::KeyTable::Found found = keys_.find_or_add(key_);
    if (found.added) {
      keys_.erase(found.id);
      continue;
    }
    const std::uint32_t key = found.id;
    const auto breaks = [&](const Stretch& each) { return is_broken(each, event, events); };
    if (std::any_of(heard_[key].stretches.rbegin(), heard_[key].stretches.rend(), breaks)) return false;
    if (std::ranges::any_of(latest_, [&](const Latest& each) { return each.key == key && each.stretch.root != events.roots[event] && breaks(each.stretch); })) {
      return false;
    }
  }
  return true;
}

bool LeadingNot::is_broken(const Stretch& by, std::uint32_t event, MatchEvents& events) {
  const std::int64_t time = events.times[event];
  if (time < by.from || time > by.until || (keeps_events_ && by.root == events.roots[event])) return false;
  if (!compares_) return true;
  events.set_cause({.index = event});
  return events.holds_for_kept(item_, by.row, captured_);
}

void LeadingNot::hear(std::uint32_t event, MatchEvents& events) {
  if (!find_key(event, false, events)) return;
  const std::uint32_t key = keys_.find_or_add(key_).id;
  if (key >= heard_.size()) heard_.resize(key + std::size_t{1});
  const std::int64_t time = events.times[event];
  latest_.push_back({.key = key,
                     .stretch = {.from = time,
                                 .until = later_by(time, static_cast<std::uint64_t>(within_)),
                                 .root = events.roots[event],
                                 .row = compares_ ? events.keep_to_compare(event) : pattern::none}});
}

void LeadingNot::settle_position(std::uint64_t position) {
  for (const Latest& each : latest_) add(each.key, each.stretch);
  latest_.clear();
  position_ = position;
}

void LeadingNot::add(std::uint32_t key, const Stretch& stretch) {
  Heard& heard = heard_[key];
  std::vector<Stretch>& all = heard.stretches;
  const std::int64_t first_end = all.empty() ? INT64_MAX : all.front().until;
  if (all.empty()) heard.serial = ++serial_;
  if (!keeps_events_) {
    // Those that it touches become one with it.
    Stretch whole = stretch;
    const auto first = std::ranges::find_if(all, [&](const Stretch& each) { return each.until >= whole.from; });
    auto behind = first;
    for (; behind != all.end() && behind->from <= whole.until; ++behind) {
      whole.from = std::min(whole.from, behind->from);
      whole.until = std::max(whole.until, behind->until);
    }
    stretches_ -= static_cast<std::uint64_t>(behind - first);
    all.insert(all.erase(first, behind), whole);
  } else {
    all.insert(std::ranges::upper_bound(all, stretch.until, {}, &Stretch::until), stretch);
  }
  ++stretches_;
  // One entry stands for all of a key; when it is due it waits for the next end.
  if (all.front().until < first_end) ends_.push({.time = all.front().until, .serial = heard.serial, .slot = key});
}

/// What has ended.
void LeadingNot::forget(MatchEvents& events) {
  while (!ends_.empty() && ends_.front().time < now_) {
    const data::DeadlineQueue::Entry front = ends_.front();
    ends_.pop();
    Heard& heard = heard_[front.slot];
    if (heard.serial != front.serial || heard.stretches.empty()) continue;
    auto behind = heard.stretches.begin();
    for (; behind != heard.stretches.end() && behind->until < now_; ++behind) {
      if (behind->row != pattern::none) events.release(behind->row);
    }
    if (behind != heard.stretches.begin()) {
      const std::span<const Value> key = keys_.key(front.slot);
      forgotten_.add(data::key_class(data::KeyTable::hash(key)), std::prev(behind)->until);
    }
    stretches_ -= static_cast<std::uint64_t>(behind - heard.stretches.begin());
    heard.stretches.erase(heard.stretches.begin(), behind);
    if (!heard.stretches.empty()) {
      ends_.push({.time = heard.stretches.front().until, .serial = heard.serial, .slot = front.slot});
    } else if (std::ranges::find(latest_, front.slot, &Latest::key) == latest_.end()) {
      keys_.erase(front.slot);
    }
  }
}

void LeadingNot::end_epoch(const MatchEvents& events) {
  if (!compares_) return;
  for (Heard& heard : heard_) {
    for (Stretch& each : heard.stretches) each.row = events.settled(each.row);
  }
  for (Latest& each : latest_) each.stretch.row = events.settled(each.stretch.row);
}

// ---- State ----

catalog::StateUsage LeadingNot::usage() const {
  const std::uint64_t sampled =
      data::sampled_bytes(heard_.size(), [this](std::size_t id) { return data::array_bytes(heard_[id].stretches); });
  const std::uint64_t bytes = std::max<std::uint64_t>(sampled, stretches_ * sizeof(Stretch)) + keys_.resident_bytes() +
                              data::array_bytes(heard_) + ends_.size() * sizeof(data::DeadlineQueue::Entry);
  return {.keys = keys_.size(), .rows = stretches_, .bytes = bytes};
}

void LeadingNot::add_rows(pattern::RowNumbers& to) const {
  for (const Heard& heard : heard_) {
    for (const Stretch& each : heard.stretches) to.add(each.row);
  }
  for (const Latest& each : latest_) to.add(each.stretch.row);
}

/// What the values of a key are equal to: fields of the first event.
std::vector<std::string> LeadingNot::names_of_key() const {
  std::vector<std::string> names;
  for (const pattern::Equality& each : equalities_) {
    const catalog::CapturedField& field = match_.description->slots[each.slot];
    names.push_back(fmt::format("{}.{}", field.step, field.field));
  }
  return names;
}

void LeadingNot::save(state::SnapshotWriter& to, const pattern::RowNumbers& rows) const {
  to.section("silence");
  forgotten_.save(to);
  to.put(now_);
  to.put(position_);
  to.put(std::uint64_t{equalities_.size()});
  for (const std::string& name : names_of_key()) to.put(name);
  const auto save_stretch = [&](std::uint32_t key, const Stretch& each, bool is_latest) {
    for (const Value& value : keys_.key(key)) to.put(value);
    const std::uint32_t row = rows.of(each.row);
    to.put((is_latest ? stretch_is_latest : 0) | (row == pattern::none ? 0 : stretch_has_copy | std::uint64_t{row} << stretch_row_at));
    to.put(each.from);
    to.put(each.until);
    to.put(each.root);
  };
  std::vector<std::uint32_t> keys;
  for (std::uint32_t key = 0; key < heard_.size(); ++key) {
    if (!heard_[key].stretches.empty()) keys.push_back(key);
  }
  std::ranges::sort(keys, {}, [this](std::uint32_t key) { return heard_[key].serial; });
  to.put(stretches_ + latest_.size());
  for (const std::uint32_t key : keys) {
    for (const Stretch& each : heard_[key].stretches) save_stretch(key, each, false);
  }
  for (const Latest& each : latest_) save_stretch(each.key, each.stretch, true);
}

Result<void> LeadingNot::load(state::SnapshotReader& from, StoredEvents& events) {
  VARPULIS_CHECK(from.section("silence"));
  VARPULIS_CHECK(forgotten_.load(from));
  VARPULIS_CHECK(from.get(now_));
  VARPULIS_CHECK(from.get(position_));
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  std::vector<std::string> names;
  for (std::uint64_t i = 0; i < count; ++i) VARPULIS_CHECK(from.get(names.emplace_back()));
  // A condition that asks for more than was known of A never finds it equal.
  std::vector<std::size_t> places{0};
  bool is_known = true;
  for (const std::string& name : names_of_key()) {
    const auto found = std::ranges::find(names, name);
    is_known = is_known && found != names.end();
    places.push_back(static_cast<std::size_t>(found - names.begin()) + 1);
  }
  if (!is_known || names.size() != equalities_.size()) forgotten_ = {};
  VARPULIS_CHECK(from.get(count));
  std::vector<Value> saved(names.size() + 1);
  for (std::uint64_t i = 0; i < count; ++i) {
    for (Value& value : saved) VARPULIS_CHECK(from.get(value));
    Stretch stretch;
    std::uint64_t head = 0;
    VARPULIS_CHECK(from.get(head));
    VARPULIS_CHECK(from.get(stretch.from));
    VARPULIS_CHECK(from.get(stretch.until));
    VARPULIS_CHECK(from.get(stretch.root));
    const std::uint32_t row = (head & stretch_has_copy) == 0 ? pattern::none : static_cast<std::uint32_t>(head >> stretch_row_at);
    if (row != pattern::none && row >= events.size()) return pattern::impossible_runs();
    if (!is_known) continue;
    if (compares_) stretch.row = events.keep_to_compare(row);
    for (std::size_t k = 0; k < places.size(); ++k) key_[k] = saved[places[k]];
    restore(stretch, (head & stretch_is_latest) != 0);
  }
  return {};
}

/// A stretch of the key at hand.
void LeadingNot::restore(const Stretch& stretch, bool is_latest) {
  const std::uint32_t key = keys_.find_or_add(key_).id;
  if (key >= heard_.size()) heard_.resize(key + std::size_t{1});
  if (is_latest) latest_.push_back({.key = key, .stretch = stretch});
  else add(key, stretch);
}

Result<void> LeadingNot::load_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, MatchEvents& events) {
  VARPULIS_CHECK(from.section("silence"));
  VARPULIS_CHECK(forgotten_.load(from));
  VARPULIS_CHECK(from.get(now_));
  VARPULIS_CHECK(from.get(position_));
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  for (std::uint64_t i = 0; i < count; ++i) {
    for (Value& value : key_) VARPULIS_CHECK(from.get(value));
    bool is_latest = false;
    Stretch stretch;
    std::uint64_t row = 0;
    VARPULIS_CHECK(from.get(is_latest));
    VARPULIS_CHECK(from.get(stretch.from));
    VARPULIS_CHECK(from.get(stretch.until));
    VARPULIS_CHECK(from.get(stretch.root));
    VARPULIS_CHECK(from.get(row));
    if (compares_) {
      if (row >= rows.size())
        return Error(ErrorCode::invalid_data, "corrupt snapshot: a pattern refers to a missing event");
      stretch.row = rows[row];
      events.add_reference(stretch.row);
    }
    restore(stretch, is_latest);
  }
  return {};
}

}  // namespace varpulis::ops
