#include "state/stored_keys.h"

#include "data/resident_bytes.h"
#include "data/state_size.h"

namespace varpulis::state {

void save_key(std::span<const data::Value> key, SnapshotWriter& to) {
  for (const data::Value& value : key) to.put(value);
}

Result<void> load_key(std::vector<data::Value>& key, SnapshotReader& from) {
  for (data::Value& value : key) VARPULIS_CHECK(from.get(value));
  return {};
}

std::uint64_t StoredKeys::budgeted_size(std::uint32_t id) const {
  std::uint64_t bytes = 32;  // the hash table and the order of use
  for (const data::Value& value : key(id)) bytes += data::state_size(value);
  return bytes;
}

data::Buffer<std::uint32_t> StoredKeys::add_keys(std::span<const data::ColumnPtr> columns, std::size_t rows) {
  const data::Buffer<std::uint64_t> hash = hashes(columns, rows);
  const std::size_t before = id_end();
  if (size() == before) {  // no id is reused, so the new keys are the last ones
    data::Buffer<std::uint32_t> ids = keys_.find_or_add(columns, hash);
    for (auto id = static_cast<std::uint32_t>(before); id < id_end(); ++id) budgeted_bytes_ += budgeted_size(id);
    return ids;
  }
  data::Buffer<std::uint32_t> ids(rows);
  for (std::size_t row = 0; row < rows; ++row) ids[row] = add_key(columns, row, hash[row]).id;
  return ids;
}

void StoredKeys::erase_key(std::uint32_t id) {
  budgeted_bytes_ -= budgeted_size(id);
  for (LastUse& queue : queues_) queue.remove(id);
  clear_deadline(id);
  keys_.erase(id);
}

void StoredKeys::reset_keys(std::size_t keys) {
  *this = StoredKeys(width());
  keys_.reserve(keys);
}

std::uint64_t StoredKeys::resident_key_bytes() const {
  return keys_.resident_bytes() + queues_[0].resident_bytes() + queues_[1].resident_bytes() +
         data::array_bytes(timers_) + deadlines_.size() * sizeof(data::DeadlineQueue::Entry);
}

void StoredKeys::enqueue(std::uint32_t id) {
  Timer& timer = timers_[id];
  timer.queued = timer.deadline;
  timer.is_queued = true;
  deadlines_.push({.time = timer.deadline.time, .serial = timer.deadline.order, .slot = id});
}

void StoredKeys::set_deadline(std::uint32_t id, Deadline deadline) {
  if (timers_.size() <= id) data::resize(timers_, id_end());
  Timer& timer = timers_[id];
  timer.deadline = deadline;
  timer.is_set = true;
  if (timer.is_queued && timer.queued <= deadline) return;
  enqueue(id);
  // Each deadline that was brought forward has left an entry behind.
  if (deadlines_.size() <= 2 * timers_.size() + 64) return;
  deadlines_.clear();
  for (std::uint32_t each = 0; each < timers_.size(); ++each) {
    timers_[each].is_queued = false;
    if (timers_[each].is_set) enqueue(each);
  }
}

std::uint32_t StoredKeys::next_due() {
  while (!deadlines_.empty()) {
    const std::uint32_t id = deadlines_.front().slot;
    const Deadline front{.time = deadlines_.front().time, .order = deadlines_.front().serial};
    Timer& timer = timers_[id];
    const bool is_own_entry = timer.is_queued && timer.queued == front;
    if (is_own_entry && timer.is_set && timer.deadline == front) return id;
    deadlines_.pop();
    if (!is_own_entry) continue;
    timer.is_queued = false;
    if (timer.is_set) enqueue(id);
  }
  return none;
}

}  // namespace varpulis::state
