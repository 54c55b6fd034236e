#pragma once
#include <cstdint>
#include <span>
#include <vector>

#include "data/key_table.h"

namespace varpulis::ops {

/// The live rows of a join of two sources while they come in order of time: a ring in which rows leave as they came.
/// A row is known by its number, which counts from 1 and is never used again. Rows of one bucket of hashes, and those
/// of one key, point to the ones before them; what points to a row that has left means nothing. So no key is ever
/// taken out of a table (the hash chains of LZ77 encoders; RFC 1951, section 4).
class PairLog {
 public:
  struct Row {
    std::int64_t time = 0;
    data::Value key;
    std::uint64_t before = 0;   // in the bucket
    std::uint64_t older = 0;    // of the same key and source
    std::uint64_t partner = 0;  // the newest of the same key and the other source that came before it
    std::uint32_t hash = 0;
    std::uint32_t fields = 0;  // in the source's KeptRows
    std::uint32_t source = 0;
    bool is_newest = true;  // of its key
  };

  /// The part of a KeyTable's hash that is used here.
  [[nodiscard]] static std::uint32_t short_hash(std::uint64_t hash) { return static_cast<std::uint32_t>(hash >> 32U); }

  /// Rows with these hashes are going to be added; each row has to be announced. False: some key might have more than
  /// `rows_max` rows then, and the log is good for nothing but to be read and cleared.
  [[nodiscard]] bool announce(std::span<const std::uint64_t> hashes, std::uint32_t rows_max);
  /// Adds a row, of which time, key, hash, fields and source are given, and none before which is later. Amortised O(1).
  const Row& add(Row&& row) {
    if (size() == rows_.size()) grow();
    Row& own = (*this)[end_];
    own = std::move(row);
    link(own, end_++);
    return own;
  }
  /// Rows older than `horizon` leave; calls leave(row) for each.
  template <typename Leave>
  void expire(std::int64_t horizon, Leave leave) {
    for (; begin_ < end_ && (*this)[begin_].time < horizon; ++begin_) {
      Row& row = (*this)[begin_];
      --announced_[row.hash % classes];
      keys_ -= static_cast<std::uint64_t>(row.is_newest);
      leave(row);
      row.key = {};
    }
  }
  void clear() { *this = PairLog(); }

  /// The numbers of the live rows.
  [[nodiscard]] std::uint64_t begin() const { return begin_; }
  [[nodiscard]] std::uint64_t end() const { return end_; }
  [[nodiscard]] std::uint64_t size() const { return end_ - begin_; }
  [[nodiscard]] bool is_live(std::uint64_t number) const { return number >= begin_; }
  [[nodiscard]] Row& operator[](std::uint64_t number) { return rows_[number & (rows_.size() - 1)]; }
  [[nodiscard]] const Row& operator[](std::uint64_t number) const { return rows_[number & (rows_.size() - 1)]; }
  /// Keys with live rows.
  [[nodiscard]] std::uint64_t keys() const { return keys_; }
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  static constexpr std::size_t classes = 2048;  // of hashes, whose rows are counted together
  static constexpr std::size_t buckets_per_row = 4;

  void link(Row& row, std::uint64_t number);
  void grow();

  data::LargeVector<Row> rows_;              // a power of two
  data::LargeVector<std::uint64_t> newest_;  // by bucket
  std::vector<std::uint32_t> announced_;     // by class: rows that have not left
  std::uint64_t begin_ = 1, end_ = 1;
  std::uint64_t keys_ = 0;
};

}  // namespace varpulis::ops
