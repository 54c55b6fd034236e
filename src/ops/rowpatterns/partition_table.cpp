#include "ops/rowpatterns/partition_table.h"

#include "data/resident_bytes.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/saturated_time.h"
#include "state/keyed_items.h"

namespace varpulis::ops::rowpatterns {
namespace {

/// Otherwise each key would keep the memory of its longest match.
void release_spare_memory(Partition& partition) {
  constexpr std::size_t spare_max = 64;
  if (partition.rows.capacity() <= 4 * partition.rows.size() + spare_max) return;
  partition.rows.shrink_to_fit();
  if (!partition.is_searching) partition.choices.clear();
  partition.choices.shrink_to_fit();
  partition.further_joins.shrink_to_fit();
}

Error corrupt_partition() {
  return {ErrorCode::invalid_data, "corrupt snapshot: a partition of MATCH_RECOGNIZE is inconsistent"};
}

}  // namespace

PartitionTable::PartitionTable(const Plan& plan, RowStore& store)
    : plan_(plan), store_(store), keys_(std::max<std::size_t>(plan.clause.partition_by.size(), 1)) {}

data::Buffer<std::uint32_t> PartitionTable::find_or_add(std::span<const data::ColumnPtr> keys, std::size_t rows) {
  data::Buffer<std::uint32_t> ids = keys_.find_or_add(keys, rows);
  if (partitions_.size() < keys_.id_end()) partitions_.resize(keys_.id_end());
  return ids;
}

void PartitionTable::end_batch() {
  for (const std::uint32_t id : touched_) {
    Partition& partition = partitions_[id];
    partition.is_touched = false;
    release_spare_memory(partition);
    if (partition.is_empty() && !plan_.keeps_keys) keys_.erase(id);
    // New rows are at the end, but sorting may have mixed them with older rows of the same time.
    std::optional<std::int64_t> older_time;
    for (std::uint32_t i = partition.size(); i-- > partition.first;) {
      Row& row = partition.rows[i];
      if (data::KeptRows::is_of_epoch(row.values)) survivors_.push_back(&row);
      else if (plan_.clause.tie_breakers.empty() || i >= partition.end || row.time != older_time.value_or(row.time))
        break;
      else older_time = row.time;
    }
  }
  store_.end_batch(survivors_);
  touched_.clear();
  survivors_.clear();
}

data::Value PartitionTable::key(std::uint32_t id) const {
  if (plan_.clause.partition_by.empty()) return {};
  const std::span<const data::Value> parts = keys_.key(id);
  return parts.size() == 1 ? parts.front() : data::Value::array({parts.begin(), parts.end()});
}

PartitionTable::Turn PartitionTable::turn(std::uint32_t id, std::int64_t time) const {
  const std::uint64_t hash = data::KeyTable::hash(keys_.key(id)) >> 1U;
  return {.time = time, .serial = hash, .first = static_cast<std::int64_t>(hash), .slot = id};
}

void PartitionTable::schedule(std::uint32_t id) {
  Partition& partition = partitions_[id];
  std::int64_t last = later_by(partition.start_time(), plan_.clause.within.value_or(UINT64_MAX));
  if (partition.end < partition.size()) last = std::min(last, partition.rows.back().time);
  const std::int64_t deadline = later_by(last, 1);
  if (std::exchange(partition.deadline, deadline) == deadline || deadline == Partition::never) return;
  deadlines_.push(turn(id, deadline));

  constexpr std::size_t obsolete_max = 65'536;
  if (deadlines_.size() <= 4 * partitions_.size() + obsolete_max) return;
  deadlines_.clear();
  for (std::uint32_t each = 0; each < partitions_.size(); ++each) {
    if (partitions_[each].deadline != Partition::never) deadlines_.push(turn(each, partitions_[each].deadline));
  }
}

const PartitionTable::Turn* PartitionTable::next_deadline() {
  for (; !deadlines_.empty(); deadlines_.pop()) {
    const Turn& front = deadlines_.front();
    // Another key may have the id by now.
    if (partitions_[front.slot].deadline == front.time && turn(front.slot, front.time).serial == front.serial)
      return &front;
  }
  return nullptr;
}

std::int64_t PartitionTable::earliest_start() {
  return held_.smallest(static_cast<std::uint32_t>(partitions_.size()),
                        [&](std::uint32_t id) { return partitions_[id].start_time(); });
}

std::vector<PartitionTable::Turn> PartitionTable::by_last_row() const {
  std::vector<Turn> turns;
  for (std::uint32_t id = 0; id < partitions_.size(); ++id) {
    if (!partitions_[id].is_empty()) turns.push_back(turn(id, partitions_[id].rows.back().time));
  }
  std::ranges::sort(turns, std::less<>());
  return turns;
}

catalog::StateUsage PartitionTable::usage() const {
  const auto owned_bytes = [&](std::size_t id) {
    const Partition& partition = partitions_[id];
    return data::array_bytes(partition.choices) + data::array_bytes(partition.further_joins) +
           (partition.index ? partition.index->resident_bytes() : 0) + data::array_bytes(partition.rows) -
           (partition.size() - partition.first) * sizeof(Row);
  };
  // Rows are counted exactly, because a sample could miss one very large partition.
  catalog::StateUsage usage = store_.usage();
  usage.keys = keys_.size();
  usage.bytes += usage.rows * sizeof(Row) + keys_.resident_bytes() + data::array_bytes(partitions_) +
                 deadlines_.size() * sizeof(Turn) + data::sampled_bytes(partitions_.size(), owned_bytes);
  return usage;
}

void PartitionTable::save(state::SnapshotWriter& to) const {
  state::begin_table(to, state::TableKind::keyed, keys_.size());
  for (std::uint32_t id = 0; id < partitions_.size(); ++id) {
    if (!keys_.holds(id)) continue;
    const Partition& partition = partitions_[id];
    const data::Value owner = to.outline() != nullptr ? key(id) : data::Value();
    const state::Record record(to, {.key = {&owner, 1}});
    save_key(keys_.key(id), to);
    to.put(plan_.keeps_keys ? partition.matches : 0);
    for (const std::uint32_t row :
         {partition.size(), partition.start, partition.end, partition.ending_end, partition.covered})
      to.put(std::uint64_t{row - std::min(row, partition.first)});
    to.put(plan_.keeps_keys && (partition.has_earlier_rows || partition.first > 0));
    to.put(partition.is_searching);
    for (const Row& row : std::span(partition.rows).subspan(partition.first)) store_.save(row, to);
  }
}

Result<void> PartitionTable::load(state::SnapshotReader& from) {
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  keys_.reserve(from.capped(count));
  std::vector<data::Value> parts(keys_.width());
  for (std::uint64_t i = 0; i < count; ++i) {
    VARPULIS_CHECK(load_key(parts, from));
    const data::KeyTable::Found found = keys_.find_or_add(parts);
    if (!found.added) return corrupt_partition();
    partitions_.resize(keys_.id_end());
    VARPULIS_CHECK(load_partition(partitions_[found.id], from));
    update(found.id, true);
  }
  return {};
}

Result<void> PartitionTable::load_partition(Partition& partition, state::SnapshotReader& from) {
  std::uint64_t size = 0;
  VARPULIS_CHECK(from.get_numbers(partition.matches, size));
  for (std::uint32_t* const row : {&partition.start, &partition.end, &partition.ending_end, &partition.covered}) {
    std::uint64_t stored = 0;
    VARPULIS_CHECK(from.get(stored));
    if (stored > size) return corrupt_partition();
    *row = static_cast<std::uint32_t>(stored);
  }
  VARPULIS_CHECK(from.get(partition.has_earlier_rows));
  VARPULIS_CHECK(from.get(partition.is_searching));
  partition.is_restored = partition.is_searching;
  for (std::uint64_t i = 0; i < size; ++i) VARPULIS_CHECK(store_.load(partition.rows.emplace_back(), from));
  const bool is_valid = partition.start + (partition.is_searching ? 1 : 0) <= partition.end &&
                        std::ranges::is_sorted(partition.rows, {}, &Row::time);
  return is_valid ? Result<void>() : corrupt_partition();
}

}  // namespace varpulis::ops::rowpatterns
