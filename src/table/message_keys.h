#pragma once
#include <vector>

#include "state/keyed_store.h"

namespace varpulis::table {

/// The message key under which each row was last written, so that a tombstone finds its rows. Rows are key ids of the
/// table. Costs nothing until a row has one.
class MessageKeys {
 public:
  /// An absent `key` only removes the row's present one.
  void assign(std::uint32_t row, const data::Value& key);
  /// Missing if the row has none.
  [[nodiscard]] data::Value of(std::uint32_t row) const;
  [[nodiscard]] std::vector<std::uint32_t> rows_of(const data::Value& key) const;
  [[nodiscard]] std::uint64_t resident_bytes() const { return keys_.resident_bytes() + data::array_bytes(links_); }

 private:
  static constexpr std::uint32_t none = state::StoredKeys::none;
  struct First {
    std::uint32_t row = none;
  };
  /// The rows of one message key form a doubly linked list.
  struct Link {
    std::uint32_t key = none, previous = none, next = none;
  };

  void unlink(std::uint32_t row);

  state::KeyedStore<First> keys_;
  data::LargeVector<Link> links_;  // by row
};

}  // namespace varpulis::table
