#pragma once
// Snapshot items that say how they are divided among shards. An ordinary writer gets plain items, so the stored format
// does not depend on them. During resharding they form the outline by which state/redistribution.h splices snapshots.
// Items outside a Record that are written with SnapshotWriter::put() must be equal in all shards.
#include <functional>
#include <span>
#include <utility>

#include "state/snapshot.h"

namespace varpulis::state {

/// Each new shard gets the greatest value of all old shards.
void put_max(SnapshotWriter& to, std::int64_t value);
void put_max(SnapshotWriter& to, std::uint64_t value);
void put_max(SnapshotWriter& to, bool value);
/// A statistic whose sum over all shards is preserved.
void put_share(SnapshotWriter& to, std::uint64_t value);

/// Whether `condition` holds in any old shard; selects one layout for all of them. Not within a Record.
[[nodiscard]] bool in_any_shard(SnapshotWriter& to, bool condition);
/// Whether the state of an unsharded operator is being divided.
[[nodiscard]] bool divides_whole(const SnapshotWriter& to);

/// What assigns the records of a table to shards.
enum class TableKind : std::uint8_t {
  keyed,       // RecordOwner::key
  slot_keys,   // likewise; RecordOwner::slot is the number by which later tables refer to the key
  all_slots,   // one record for each slot, in the order of slots
  some_slots,  // RecordOwner::slot
  events,      // the later records that refer to them by their index
  lists,       // likewise
};

/// Interleaves the records or serials of different shards. Those of one shard always keep their order.
using MergeOrder = std::pair<std::int64_t, std::int64_t>;

struct RecordOwner {
  static constexpr std::size_t unused_slot = SIZE_MAX;  // in `all_slots`: the state of slots beyond the last record
  std::span<const data::Value> key = {};
  std::size_t slot = 0;
  MergeOrder order = {};
};

/// Writes `records | flags`. The records follow directly.
void begin_table(SnapshotWriter& to, TableKind kind, std::uint64_t records, std::uint64_t flags = 0);

/// The items written during its lifetime are one record of the current table.
class Record {
 public:
  explicit Record(SnapshotWriter& to, const RecordOwner& owner = {}) : to_(to) {
    if (to_.outline() != nullptr) begin(owner);
  }
  ~Record() {
    if (to_.outline() != nullptr) end();
  }
  Record(const Record&) = delete;
  Record& operator=(const Record&) = delete;

 private:
  void begin(const RecordOwner& owner);
  void end();
  SnapshotWriter& to_;
};

/// Within a Record: writes `number << shift | flags`, where `number` identifies a record of the latest `table`: an
/// earlier table, or this very record.
void put_reference(SnapshotWriter& to, TableKind table, std::uint32_t number, unsigned shift = 0,
                   std::uint64_t flags = 0);
inline void put_slot(SnapshotWriter& to, std::uint32_t slot) { put_reference(to, TableKind::slot_keys, slot); }

/// Within a Record: a number from a counter of the shard. Resharding renumbers the serials of a table from 1.
void put_serial(SnapshotWriter& to, std::uint64_t serial, MergeOrder order, std::string_view tie_break = {});
/// Writes `counter | flags`. After resharding, the counter exceeds every serial.
void put_serial_counter(SnapshotWriter& to, std::uint64_t counter, std::uint64_t flags = 0);

/// Writes an array indexed by slot, in which a default-constructed element is an empty window.
template <typename Slots, typename Save>
void put_slots(SnapshotWriter& to, const Slots& slots, Save save) {
  begin_table(to, TableKind::all_slots, slots.size());
  for (std::size_t slot = 0; slot < slots.size(); ++slot) {
    const Record record(to, {.slot = slot});
    save(slots[slot]);
  }
  if (to.outline() == nullptr) return;
  const Record record(to, {.slot = RecordOwner::unused_slot});
  save(std::remove_cvref_t<decltype(slots[0])>());
}

/// Writes what `save` writes as one string, which a reader can skip. A string starts with its size, so a part larger
/// than a block is saved twice, first to measure it.
void put_nested_items(SnapshotWriter& to, const std::function<void(SnapshotWriter&)>& save);

template <typename Part>
void put_nested(SnapshotWriter& to, const Part& part) {
  put_nested_items(to, [&part](SnapshotWriter& nested) { part.save(nested); });
}

}  // namespace varpulis::state
