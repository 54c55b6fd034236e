#include "ops/correlations/event_buffer.h"

#include "data/state_size.h"

namespace varpulis::ops::correlations {
namespace {

constexpr std::size_t uncached_entries_max = 8;
constexpr std::size_t exact_entries_max = 256;
constexpr std::int64_t steps_per_insertion = 64;

}  // namespace

std::uint64_t EventBuffer::bytes_of(const Entry& entry) const {
  const Measure measure = settings_.measure;
  const bool is_indexed =
      measure == Measure::distinct || measure == Measure::percentile || measure == Measure::sequence;
  return (is_indexed ? 144 : 64) + data::state_size(entry.value);
}

void EventBuffer::insert(Stamp stamp, Entry entry) {
  bytes_ += bytes_of(entry);
  debt_ = std::max<std::int64_t>(debt_ - steps_per_insertion, 0);
  if (settings_.measure == Measure::sequence) roots_by_step_[{entry.value.bits(), stamp}] = entry.root;
  const auto added = entries_.emplace_hint(entries_.end(), stamp, std::move(entry));
  if (head_) head_->update(*added, true);
  if (late_) late_->update(*added, true);
}

void EventBuffer::erase_first() {
  const auto first = entries_.begin();
  if (head_) head_->update(*first, false);
  if (late_) late_->update(*first, false);
  roots_by_step_.erase({first->second.value.bits(), first->first});
  bytes_ -= bytes_of(first->second);
  entries_.erase(first);
}

Stamp EventBuffer::start_of(Stamp last) const {
  return settings_.at_end ? Stamp() : Stamp{.time = earlier_by(last.time, settings_.span)};
}

Measurement EventBuffer::measure(Stamp last) {
  const Stamp after = start_of(last);
  const bool is_late = last != this->last();
  std::unique_ptr<MeasuredRange>& cached = is_late ? late_ : head_;
  if (!cached && entries_.size() > uncached_entries_max) cached = std::make_unique<MeasuredRange>(settings_);
  MeasuredRange uncached(settings_);
  MeasuredRange& range = cached ? *cached : uncached;
  const std::int64_t steps = range.move(entries_, after, last);
  if (is_late && entries_.size() > exact_entries_max) debt_ += steps;
  const bool is_sequence = settings_.measure == Measure::sequence;
  return {.metric = is_sequence ? data::Value::integer(steps_in_order(after, last)) : range.metric(),
          .after = after,
          .last = last,
          .rows = range.size()};
}

/// The latest candidate for each step leaves the most time for the steps before it.
std::int64_t EventBuffer::steps_in_order(Stamp after, Stamp last) const {
  std::int64_t steps = 1;
  for (auto taken = roots_by_step_.find({entries_.at(last).value.bits(), last});; ++steps) {
    const std::uint64_t step = taken->first.first - 1;
    auto before = std::make_reverse_iterator(roots_by_step_.lower_bound({step, taken->first.second}));
    while (before != roots_by_step_.rend() && before->second == taken->second) ++before;  // an event takes one step
    if (before == roots_by_step_.rend() || before->first.first != step || before->first.second <= after) return steps;
    taken = std::prev(before.base());
  }
}

bool EventBuffer::affected_by(Stamp inserted, std::vector<Stamp>& stamps) const {
  if (inserted == last()) {
    stamps.push_back(inserted);
    return true;
  }
  const std::int64_t end = later_by(inserted.time, settings_.span);
  if (entries_.size() <= exact_entries_max) {
    for (auto each = entries_.find(inserted); each != entries_.end() && each->first.time <= end; ++each)
      stamps.push_back(each->first);
    return true;
  }
  const bool is_affordable = debt_ <= 2 * std::ssize(entries_);
  if (is_affordable) stamps.push_back(inserted);
  if (last().time <= end) stamps.push_back(last());
  const Stamp next = entries_.upper_bound(inserted)->first;
  return is_affordable && (next == last() || next.time > end);
}

void EventBuffer::save(state::SnapshotWriter& to) const {
  to.put(std::uint64_t{entries_.size()});
  for (const auto& [stamp, entry] : entries_) put_items(to, stamp.time, stamp.serial, entry.value, entry.root);
  const Stamp late = late_ ? late_->last() : Stamp();
  put_items(to, debt_, late.time, late.serial);
}

Result<void> EventBuffer::load(state::SnapshotReader& from) {
  const auto read_entry = [&]() -> Result<void> {
    Stamp stamp;
    Entry entry;
    VARPULIS_CHECK(get_items(from, stamp.time, stamp.serial, entry.value, entry.root));
    if (!settings_.accepts(entry.value) || (!entries_.empty() && stamp <= last())) return corrupt_state();
    insert(stamp, std::move(entry));
    return {};
  };
  VARPULIS_CHECK(get_each(from, read_entry));
  Stamp late;
  VARPULIS_CHECK(get_items(from, debt_, late.time, late.serial));
  if (entries_.empty() || debt_ < 0) return corrupt_state();
  if (late.serial == 0) return {};
  late_ = std::make_unique<MeasuredRange>(settings_);
  late_->move(entries_, start_of(late), late);
  return {};
}

}  // namespace varpulis::ops::correlations
