#pragma once
#include <vector>

#include "data/deadline_queue.h"
#include "data/kept_events.h"
#include "data/key_table.h"
#include "state/snapshot.h"

namespace varpulis::ops {

/// The watermark of each key that is ahead of the floor, and the rows that wait for it.
class KeyClocks {
 public:
  struct Held {
    std::int64_t time = 0;
    std::uint64_t arrival = 0;
    std::uint32_t id = 0;  // in store()
  };

  explicit KeyClocks(std::uint64_t out_of_order) : out_of_order_(out_of_order) {}

  [[nodiscard]] data::Buffer<std::uint64_t> hashes(std::span<const data::ColumnPtr> key, std::size_t rows) const {
    return keys_.hashes(key, rows);
  }
  /// The slot of each row. Slots are valid until forget_passed().
  [[nodiscard]] data::Buffer<std::uint32_t> slots(std::span<const data::ColumnPtr> key,
                                                  const data::Buffer<std::uint64_t>& hashes);

  [[nodiscard]] std::int64_t floor() const { return floor_; }
  void raise_floor(std::int64_t floor) { floor_ = std::max(floor_, floor); }
  [[nodiscard]] std::int64_t time_of(std::uint32_t slot) const { return std::max(floor_, watermarks_[slot]); }
  /// Takes the timestamp of an event of the key.
  void see(std::uint32_t slot, std::int64_t time);

  [[nodiscard]] data::KeptEvents& store() { return store_; }
  void hold(std::uint32_t slot, const Held& row);
  /// The key's earliest held row; null: it has none.
  [[nodiscard]] const Held* first_of(std::uint32_t slot) const {
    return slot >= held_.size() || held_[slot].empty() ? nullptr : &held_[slot].front();
  }
  Held take_first_of(std::uint32_t slot);
  /// The slot of the earliest held row of all keys, if that is not after `limit`.
  [[nodiscard]] std::optional<std::uint32_t> first_slot(std::int64_t limit);

  /// Frees the slots of keys that the floor has passed, in amortized constant time for each new key.
  void forget_passed();
  [[nodiscard]] std::uint64_t held_rows() const { return held_rows_; }
  [[nodiscard]] std::uint64_t bytes() const;

  void save(state::SnapshotWriter& to) const;
  /// Into an empty object.
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  [[nodiscard]] bool is_needed(std::uint32_t slot) const;
  void enqueue(std::uint32_t slot);

  std::uint64_t out_of_order_;
  std::int64_t floor_ = EventTime::min().ns;
  data::KeyTable keys_{1};
  std::vector<std::int64_t> watermarks_;  // by slot
  std::size_t keys_kept_ = 0;             // by the last forget_passed()
  // Empty until a row is held:
  std::vector<std::vector<Held>> held_;  // by slot: a heap with the earliest row first
  std::vector<std::uint64_t> queued_;    // by slot: the arrival of its valid entry in `firsts_`
  data::DeadlineQueue firsts_;           // an entry is never later than the first row of its key
  data::KeptEvents store_;
  std::uint64_t held_rows_ = 0;
};

}  // namespace varpulis::ops
