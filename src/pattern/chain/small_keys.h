#pragma once
#include <bit>
#include <span>

#include "data/key_table.h"

namespace varpulis::pattern {

/// Finds the ids of keys in a KeyTable of one value for each key. Of small whole numbers, as those of sensors and
/// machines are, an array tells the id that they had last. That is checked against the table's key, so that the table
/// may forget keys without notice, and nothing is hashed.
class SmallKeys {
 public:
  /// As KeyTable::find_or_add().
  [[nodiscard]] data::Buffer<std::uint32_t> find_or_add(data::KeyTable& table, const data::ColumnPtr& keys,
                                                        std::size_t rows) {
    const std::span columns(&keys, 1);
    if (!make_room(*keys, rows)) return table.find_or_add(columns, rows);
    data::Buffer<std::uint32_t> ids(rows);
    const std::int64_t* const numbers = keys->as_integers();
    for (std::size_t row = 0; row < rows; ++row) {
      row = find_known(table, {numbers, rows}, row, ids.data());
      if (row == rows) break;
      const data::Value key = data::Value::integer(numbers[row]);
      ids[row] = last_id_[key.bits()] = table.find_or_add({&key, 1}).id;
    }
    return ids;
  }

 private:
  static constexpr std::uint64_t key_end = std::uint64_t{1} << 14U;

  /// False: the keys are not all small whole numbers.
  [[nodiscard]] bool make_room(const data::Column& keys, std::size_t rows) {
    if (keys.kind != data::ColumnKind::number || keys.numbers != data::Numbers::integers || !keys.complete())
      return false;
    std::uint64_t bits = 0;
    for (std::size_t row = 0; row < rows; ++row) bits |= keys.words[row];
    if (bits >= key_end) return false;
    if (bits >= last_id_.size()) last_id_.resize(std::bit_ceil(bits + 1), data::KeyTable::none);
    return true;
  }

  /// Writes the ids from `row` on; the first row whose id is not known.
  [[nodiscard]] std::size_t find_known(const data::KeyTable& table, std::span<const std::int64_t> numbers,
                                       std::size_t row, std::uint32_t* ids) const {
    const std::size_t id_end = table.id_end();
    const data::Value* const known = id_end == 0 ? nullptr : table.key(0).data();
    const std::uint32_t* const last_id = last_id_.data();
    for (; row < numbers.size(); ++row) {
      const std::uint32_t id = last_id[numbers[row]];
      if (id >= id_end || known[id].kind() != data::Kind::integer || known[id].as_integer() != numbers[row]) break;
      ids[row] = id;
    }
    return row;
  }

  data::Buffer<std::uint32_t> last_id_;  // by key
};

}  // namespace varpulis::pattern
