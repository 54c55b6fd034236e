#pragma once
#include <array>
#include <optional>
#include <span>
#include <vector>

#include "data/deadline_queue.h"
#include "data/key_table.h"
#include "state/keyed_items.h"
#include "state/last_use.h"

namespace varpulis::state {

void save_key(std::span<const data::Value> key, SnapshotWriter& to);
/// Reads as many values as `key` has.
[[nodiscard]] Result<void> load_key(std::vector<data::Value>& key, SnapshotReader& from);

/// The part of a KeyedStore that does not depend on the type of the state: keys, their order of use and their
/// deadlines. The last two cost no memory until they are used.
class StoredKeys {
 public:
  static constexpr std::uint32_t none = data::KeyTable::none;
  using Found = data::KeyTable::Found;

  [[nodiscard]] std::size_t size() const { return keys_.size(); }
  /// One more than the greatest id so far.
  [[nodiscard]] std::size_t id_end() const { return keys_.id_end(); }
  [[nodiscard]] bool holds(std::uint32_t id) const { return keys_.holds(id); }
  /// Valid until the next key is added.
  [[nodiscard]] std::span<const data::Value> key(std::uint32_t id) const { return keys_.key(id); }
  [[nodiscard]] data::Buffer<std::uint64_t> hashes(std::span<const data::ColumnPtr> columns, std::size_t rows) const {
    return keys_.hashes(columns, rows);
  }
  [[nodiscard]] std::uint32_t find(std::span<const data::ColumnPtr> columns, std::size_t row,
                                   std::uint64_t hash) const {
    return keys_.find(columns, row, hash);
  }
  [[nodiscard]] std::uint32_t find(std::span<const data::Value> key) const { return keys_.find(key); }
  [[nodiscard]] data::Buffer<std::uint32_t> find_all(std::span<const data::ColumnPtr> columns, std::size_t rows) const {
    return keys_.find_all(columns, rows);
  }

  /// The size of the keys for the memory budget. It depends on the keys alone, so evictions are reproducible.
  [[nodiscard]] std::uint64_t budgeted_bytes() const { return budgeted_bytes_; }

  /// A key is in at most one of two queues, each ordered by last use.
  enum class Queue : std::uint8_t { active, idle };
  /// Makes it the newest key of the queue.
  void touch(std::uint32_t id, Queue queue = Queue::active) {
    queues_[1 - static_cast<std::size_t>(queue)].remove(id);
    queues_[static_cast<std::size_t>(queue)].touch(id);
  }
  /// `none` if the queue is empty.
  [[nodiscard]] std::uint32_t oldest(Queue queue = Queue::active) const {
    return queues_[static_cast<std::size_t>(queue)].oldest();
  }
  /// Calls use(id) for the keys in the queues, idle and oldest first. If no key is in one, for all keys by id.
  template <typename Use>
  void for_each(Use use) const {
    if (oldest(Queue::active) != none || oldest(Queue::idle) != none) {
      queues_[1].for_each(use);
      queues_[0].for_each(use);
      return;
    }
    for (std::uint32_t id = 0; id < id_end(); ++id) {
      if (holds(id)) use(id);
    }
  }

  struct Deadline {
    std::int64_t time = 0;
    std::uint64_t order = 0;  // of equal times
    friend auto operator<=>(const Deadline&, const Deadline&) = default;
  };
  /// Replaces the key's deadline. Postponing one costs O(1) and no memory.
  void set_deadline(std::uint32_t id, Deadline deadline);
  void clear_deadline(std::uint32_t id) {
    if (id < timers_.size()) timers_[id].is_set = false;
  }
  /// Requires that the key has one.
  [[nodiscard]] Deadline deadline(std::uint32_t id) const { return timers_[id].deadline; }
  /// The key with the earliest deadline, or `none`. It stays so until it is erased or its deadline changes.
  [[nodiscard]] std::uint32_t next_due();

 protected:
  explicit StoredKeys(std::size_t width) : keys_(width) {}

  Found add_key(std::span<const data::ColumnPtr> columns, std::size_t row, std::uint64_t hash) {
    return counted(keys_.find_or_add(columns, row, hash));
  }
  Found add_key(std::span<const data::Value> key) { return counted(keys_.find_or_add(key)); }
  [[nodiscard]] data::Buffer<std::uint32_t> add_keys(std::span<const data::ColumnPtr> columns, std::size_t rows);
  void erase_key(std::uint32_t id);
  /// Removes all keys, and makes room for `keys` of them.
  void reset_keys(std::size_t keys);
  [[nodiscard]] std::size_t width() const { return keys_.width(); }
  [[nodiscard]] std::uint64_t resident_key_bytes() const;

 private:
  /// Belongs to an id, not to a key, so that the queue stays small while keys come and go.
  struct Timer {
    Deadline deadline;
    Deadline queued;  // its entry in the queue, which is never later than `deadline`
    bool is_set = false, is_queued = false;
  };

  Found counted(Found found) {
    if (found.added) budgeted_bytes_ += budgeted_size(found.id);
    return found;
  }
  [[nodiscard]] std::uint64_t budgeted_size(std::uint32_t id) const;
  void enqueue(std::uint32_t id);

  data::KeyTable keys_;
  std::uint64_t budgeted_bytes_ = 0;
  std::array<LastUse, 2> queues_;
  data::LargeVector<Timer> timers_;  // by id
  data::DeadlineQueue deadlines_;
};

}  // namespace varpulis::state
