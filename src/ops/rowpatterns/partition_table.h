#pragma once
#include "data/deadline_queue.h"
#include "data/held_times.h"
#include "data/key_table.h"
#include "ops/rowpatterns/match_index.h"
#include "ops/rowpatterns/row_store.h"

namespace varpulis::ops::rowpatterns {

struct Partition : rowpattern::Partition {
  static constexpr std::int64_t never = INT64_MAX;

  std::uint32_t first = 0;    // earlier rows are erased from the store
  std::uint32_t covered = 0;  // the end of the rows that belong to some match
  bool is_touched = false;    // in the current batch
  bool is_restored = false;   // the search has to be repeated before it continues
  std::int64_t matches = 0;
  std::int64_t deadline = never;
  std::unique_ptr<MatchIndex> index;  // only while conditions read a long match

  [[nodiscard]] bool is_empty() const { return first == size(); }
  [[nodiscard]] std::int64_t start_time() const { return start < size() ? rows[start].time : never; }
};

/// The partitions of one shard, by id, with their deadlines.
class PartitionTable {
 public:
  /// `serial` is a hash of the key: it orders equal times in the same way in all shards.
  using Turn = data::DeadlineQueue::Entry;

  PartitionTable(const Plan& plan, RowStore& store);

  /// The ids stay valid until end_batch().
  [[nodiscard]] data::Buffer<std::uint32_t> find_or_add(std::span<const data::ColumnPtr> keys, std::size_t rows);
  /// In two steps, because the address of the rows is in the partition.
  void prefetch(std::uint32_t soon, std::uint32_t later) const {
    for (const void* const member : std::initializer_list<const void*>{
             &partitions_[later].rows, &partitions_[later].unchanged, &partitions_[later].index})
      __builtin_prefetch(member);
    const Partition& partition = partitions_[soon];
    __builtin_prefetch(std::to_address(partition.rows.end()));
    __builtin_prefetch(std::to_address(partition.choices.end()));
    if (!partition.rows.empty()) __builtin_prefetch(&partition.rows.back());
  }
  /// For changing a partition. Call update() afterwards.
  [[nodiscard]] Partition& touch(std::uint32_t id) {
    if (!std::exchange(partitions_[id].is_touched, true)) touched_.push_back(id);
    return partitions_[id];
  }
  void update(std::uint32_t id, bool was_idle) {
    if (was_idle && partitions_[id].start < partitions_[id].size()) held_.hold(id, partitions_[id].start_time());
    if (plan_.has_deadlines()) schedule(id);
  }
  /// Ends the batch of the store too, and erases the keys that have no state.
  void end_batch();

  /// Missing without PARTITION BY; an array if it has several columns.
  [[nodiscard]] data::Value key(std::uint32_t id) const;
  /// Null: there is none.
  [[nodiscard]] const Turn* next_deadline();
  /// Exact after next_deadline() or a successful is_due().
  [[nodiscard]] std::int64_t deadline_lower_bound() const {
    return deadlines_.empty() ? Partition::never : deadlines_.front().time;
  }
  [[nodiscard]] bool is_due(std::int64_t time) {
    return deadline_lower_bound() <= time && next_deadline() != nullptr && deadline_lower_bound() <= time;
  }
  [[nodiscard]] std::int64_t earliest_start();
  /// The partitions that have rows, by the time of the last one.
  [[nodiscard]] std::vector<Turn> by_last_row() const;

  [[nodiscard]] catalog::StateUsage usage() const;
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  [[nodiscard]] Turn turn(std::uint32_t id, std::int64_t time) const;
  void schedule(std::uint32_t id);
  [[nodiscard]] Result<void> load_partition(Partition& partition, state::SnapshotReader& from);

  const Plan& plan_;
  RowStore& store_;
  data::KeyTable keys_;
  std::vector<Partition> partitions_;
  data::DeadlineQueue deadlines_;  // with obsolete entries
  data::HeldTimes held_;
  std::vector<std::uint32_t> touched_;
  std::vector<Row*> survivors_;
};

}  // namespace varpulis::ops::rowpatterns
