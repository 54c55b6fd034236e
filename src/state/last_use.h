#pragma once
#include <vector>

#include "data/key_table.h"
#include "data/resident_bytes.h"

namespace varpulis::state {

/// Key ids by last use: a doubly linked list over arrays indexed by id.
class LastUse {
 public:
  [[nodiscard]] std::uint64_t resident_bytes() const { return data::array_bytes(next_) + data::array_bytes(previous_); }
  /// Makes room for the ids below `id_end`.
  void resize(std::size_t id_end) {
    next_.resize(id_end, data::KeyTable::none);
    previous_.resize(id_end, data::KeyTable::none);
    linked_.resize(id_end, false);
  }
  void touch(std::uint32_t id) {
    if (id == newest_) return;
    if (id < next_.size() && linked_[id]) unlink(id);
    if (id >= next_.size()) resize(id + 1);
    previous_[id] = newest_;
    next_[id] = data::KeyTable::none;
    if (newest_ == data::KeyTable::none) oldest_ = id;
    else next_[newest_] = id;
    newest_ = id;
    linked_[id] = true;
  }
  void remove(std::uint32_t id) {
    if (id < next_.size() && linked_[id]) unlink(id);
  }
  /// data::KeyTable::none where there is none.
  [[nodiscard]] std::uint32_t oldest() const { return oldest_; }
  /// Requires that there is one.
  std::uint32_t take_oldest() {
    const std::uint32_t id = oldest_;
    unlink(id);
    return id;
  }
  template <typename Use>
  void for_each(Use use) const {
    for (std::uint32_t id = oldest_; id != data::KeyTable::none; id = next_[id]) use(id);
  }

 private:
  void unlink(std::uint32_t id) {
    const std::uint32_t before = previous_[id], after = next_[id];
    if (before == data::KeyTable::none) oldest_ = after;
    else next_[before] = after;
    if (after == data::KeyTable::none) newest_ = before;
    else previous_[after] = before;
    linked_[id] = false;
  }
  std::vector<std::uint32_t> next_, previous_;
  std::vector<bool> linked_;
  std::uint32_t oldest_ = data::KeyTable::none, newest_ = data::KeyTable::none;
};

}  // namespace varpulis::state
