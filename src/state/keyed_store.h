#pragma once
#include "data/resident_bytes.h"
#include "state/stored_keys.h"

namespace varpulis::state {

/// The state of an operator by key. The store owns the keys, their deadlines, their memory accounting and their
/// serialization, so that an operator only defines what one key holds. Keys are compared with `==`, and have dense ids
/// that are reused. A new key has a default-constructed State.
template <typename State>
class KeyedStore : public StoredKeys {
 public:
  /// A key has `width` values and `states_per_key` states.
  explicit KeyedStore(std::size_t width = 1, std::size_t states_per_key = 1)
      : StoredKeys(width), states_per_key_(states_per_key) {}

  Found find_or_add(std::span<const data::ColumnPtr> columns, std::size_t row, std::uint64_t hash) {
    return with_state(add_key(columns, row, hash));
  }
  Found find_or_add(std::span<const data::Value> key) { return with_state(add_key(key)); }
  /// The ids of all rows.
  [[nodiscard]] data::Buffer<std::uint32_t> find_or_add(std::span<const data::ColumnPtr> columns, std::size_t rows) {
    data::Buffer<std::uint32_t> ids = add_keys(columns, rows);
    data::resize(states_, id_end() * states_per_key_);
    return ids;
  }
  void erase(std::uint32_t id) {
    for (State& state : states(id)) state = State();
    erase_key(id);
  }

  /// References are valid until the next key is added.
  [[nodiscard]] State& operator[](std::uint32_t id) { return states_[id * states_per_key_]; }
  [[nodiscard]] const State& operator[](std::uint32_t id) const { return states_[id * states_per_key_]; }
  [[nodiscard]] std::span<State> states(std::uint32_t id) {
    return {states_.data() + id * states_per_key_, states_per_key_};
  }
  [[nodiscard]] std::span<const State> states(std::uint32_t id) const {
    return {states_.data() + id * states_per_key_, states_per_key_};
  }

  /// See data/resident_bytes.h. Excludes what the states own.
  [[nodiscard]] std::uint64_t resident_bytes() const { return resident_key_bytes() + data::array_bytes(states_); }
  /// Includes it, estimated from a sample of `owned_bytes(state)`.
  template <typename OwnedBytes>
  [[nodiscard]] std::uint64_t resident_bytes(OwnedBytes owned_bytes) const {
    return resident_bytes() +
           data::sampled_bytes(states_.size(), [&](std::size_t i) { return owned_bytes(states_[i]); });
  }

  /// Writes one key and what `save_state(id)` writes as a record that resharding can move.
  template <typename SaveState>
  void save_one(std::uint32_t id, MergeOrder order, SnapshotWriter& to, SaveState save_state) const {
    const Record record(to, {.key = key(id), .order = order});
    save_key(key(id), to);
    save_state(id);
  }
  /// Writes all keys in the order of for_each(). `order_of(id)` interleaves the keys of different shards.
  template <typename OrderOf, typename SaveState>
  void save(SnapshotWriter& to, OrderOf order_of, SaveState save_state) const {
    begin_table(to, TableKind::keyed, size());
    for_each([&](std::uint32_t id) { save_one(id, order_of(id), to, save_state); });
  }
  template <typename SaveState>
  void save(SnapshotWriter& to, SaveState save_state) const {
    save(to, [](std::uint32_t) { return MergeOrder(); }, save_state);
  }
  /// Replaces the content by what save() wrote. Ids count from 0 in that order; `load_state(id)` reads a key's state.
  template <typename LoadState>
  [[nodiscard]] Result<void> load(SnapshotReader& from, LoadState load_state) {
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    reset_keys(from.capped(count));
    states_.clear();
    from.reserve(states_, count * states_per_key_);
    std::vector<data::Value> values(width());
    for (; count > 0; --count) {
      VARPULIS_CHECK(load_key(values, from));
      VARPULIS_CHECK(load_state(find_or_add(values).id));
    }
    return {};
  }

 private:
  Found with_state(Found found) {
    if (found.added) data::resize(states_, id_end() * states_per_key_);
    return found;
  }

  std::size_t states_per_key_;
  data::LargeVector<State> states_;
};

}  // namespace varpulis::state
