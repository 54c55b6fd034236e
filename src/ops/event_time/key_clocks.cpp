#include "ops/event_time/key_clocks.h"

#include <algorithm>

#include "data/container_bytes.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/row_snapshot.h"
#include "ops/rows/saturated_time.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

bool is_held_longer(const KeyClocks::Held& a, const KeyClocks::Held& b) {
  return std::tie(a.time, a.arrival) > std::tie(b.time, b.arrival);
}

}  // namespace

data::Buffer<std::uint32_t> KeyClocks::slots(std::span<const data::ColumnPtr> key,
                                             const data::Buffer<std::uint64_t>& hashes) {
  data::Buffer<std::uint32_t> found = keys_.find_or_add(key, hashes);
  if (keys_.id_end() > watermarks_.size()) watermarks_.resize(keys_.id_end(), EventTime::min().ns);
  return found;
}

void KeyClocks::see(std::uint32_t slot, std::int64_t time) {
  watermarks_[slot] = std::max(watermarks_[slot], earlier_by(time, out_of_order_));
}

void KeyClocks::hold(std::uint32_t slot, const Held& row) {
  if (slot >= held_.size()) {
    held_.resize(watermarks_.size());
    queued_.resize(watermarks_.size());
  }
  held_[slot].push_back(row);
  std::ranges::push_heap(held_[slot], is_held_longer);
  ++held_rows_;
  if (held_[slot].front().arrival == row.arrival) enqueue(slot);
}

void KeyClocks::enqueue(std::uint32_t slot) {
  const Held& first = held_[slot].front();
  queued_[slot] = first.arrival;
  firsts_.push({.time = first.time, .serial = first.arrival, .slot = slot});
}

KeyClocks::Held KeyClocks::take_first_of(std::uint32_t slot) {
  std::vector<Held>& rows = held_[slot];
  std::ranges::pop_heap(rows, is_held_longer);
  const Held row = rows.back();
  rows.pop_back();
  --held_rows_;
  if (rows.empty()) rows.shrink_to_fit();
  return row;
}

std::optional<std::uint32_t> KeyClocks::first_slot(std::int64_t limit) {
  while (!firsts_.empty() && firsts_.front().time <= limit) {
    const data::DeadlineQueue::Entry entry = firsts_.front();
    const Held* const first = queued_[entry.slot] == entry.serial ? first_of(entry.slot) : nullptr;
    if (first != nullptr && first->arrival == entry.serial) return entry.slot;
    firsts_.pop();
    if (first != nullptr) enqueue(entry.slot);
  }
  return std::nullopt;
}

bool KeyClocks::is_needed(std::uint32_t slot) const {
  return keys_.holds(slot) && (watermarks_[slot] > floor_ || first_of(slot) != nullptr);
}

void KeyClocks::forget_passed() {
  constexpr std::size_t tolerated = 1024;
  if (keys_.size() <= keys_kept_ + keys_.id_end() / 4 + tolerated) return;
  std::vector<std::uint32_t> passed;
  for (std::uint32_t slot = 0; slot < watermarks_.size(); ++slot) {
    if (!keys_.holds(slot) || is_needed(slot)) continue;
    passed.push_back(slot);
    watermarks_[slot] = EventTime::min().ns;
  }
  keys_.erase(passed);
  keys_kept_ = keys_.size();
}

std::uint64_t KeyClocks::bytes() const {
  return keys_.resident_bytes() + watermarks_.size() * sizeof(std::int64_t) + data::array_bytes(queued_) +
         data::nested_bytes(held_, [](const std::vector<Held>& rows) { return data::array_bytes(rows); }) +
         firsts_.size() * sizeof(data::DeadlineQueue::Entry) + store_.bytes();
}

void KeyClocks::save(state::SnapshotWriter& to) const {
  state::put_max(to, floor_);
  std::uint64_t count = 0;
  for (std::uint32_t slot = 0; slot < watermarks_.size(); ++slot) count += is_needed(slot) ? 1U : 0U;
  state::begin_table(to, state::TableKind::keyed, count);
  for (std::uint32_t slot = 0; slot < watermarks_.size(); ++slot) {
    if (!is_needed(slot)) continue;
    const state::Record record(to, {.key = keys_.key(slot)});
    save_key(keys_.key(slot), to);
    to.put(watermarks_[slot]);
    const std::span<const Held> rows = slot < held_.size() ? held_[slot] : std::span<const Held>();
    to.put(std::uint64_t{rows.size()});
    for (const Held& row : rows) {
      to.put(row.arrival);
      save_row(store_, row.id, to);
    }
  }
}

Result<void> KeyClocks::load(state::SnapshotReader& from) {
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(floor_));
  VARPULIS_CHECK(from.get(count));
  std::vector<data::Value> key(1);
  for (; count > 0; --count) {
    VARPULIS_CHECK(load_key(key, from));
    const std::uint32_t slot = keys_.find_or_add(key).id;
    watermarks_.resize(keys_.id_end());
    std::uint64_t rows = 0;
    VARPULIS_CHECK(from.get(watermarks_[slot]));
    VARPULIS_CHECK(from.get(rows));
    for (; rows > 0; --rows) {
      Held row;
      VARPULIS_CHECK(from.get(row.arrival));
      VARPULIS_TRY(row.id, load_row(store_, from));
      row.time = store_.time(row.id).ns;
      hold(slot, row);
    }
  }
  keys_kept_ = keys_.size();
  return {};
}

}  // namespace varpulis::ops
