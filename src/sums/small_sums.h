#pragma once
#include <cmath>
#include <cstdint>
#include <vector>

#include "data/large_memory.h"
#include "sums/exact_sum.h"

namespace varpulis::sums {

/// Many exact sums, by slot, from which nothing is taken but all at once. Each gives what an ExactSum gives and is
/// saved like one, in half of its memory: a sum that two doubles and an int of 64 bits cannot hold moves into an
/// ExactSum until it is cleared.
class SmallSums {
 public:
  /// Plain data, for loops that do the usual additions by themselves.
  struct alignas(32) Small {
    double high = 0;  // NaN: the sum has moved, `integers` says where to, and ExactSum::accumulate() always fails
    double low = 0;
    std::int64_t integers = 0;
    std::uint64_t count = 0;

    [[nodiscard]] bool has_moved() const { return std::isnan(high); }
    /// The usual addition; false, and nothing has changed, where SmallSums::add() has to do it.
    [[nodiscard]] bool add(double number) {
      if (!ExactSum::accumulate(high, low, number)) return false;
      ++count;
      return true;
    }
    [[nodiscard]] bool add(std::int64_t number) {
      std::int64_t next = 0;
      if (has_moved() || __builtin_add_overflow(integers, number, &next)) return false;
      integers = next;
      ++count;
      return true;
    }
  };

  SmallSums() = default;
  SmallSums(const SmallSums&) = delete;
  SmallSums& operator=(const SmallSums&) = delete;
  ~SmallSums() { forget_all(); }

  /// Slots come into being empty.
  void reserve_slots(std::size_t slots) {
    if (sums_.size() < slots) data::resize(sums_, slots);
  }
  [[nodiscard]] std::size_t slots() const { return sums_.size(); }
  /// Valid until slots are added.
  [[nodiscard]] Small* data() { return sums_.data(); }

  /// NaN is passed over.
  void add(std::uint32_t slot, double number);
  void add(std::uint32_t slot, std::int64_t number);
  /// The same for many, at less cost.
  void add(std::uint32_t slot, const double* numbers, std::size_t count);
  void add(std::uint32_t slot, const std::int64_t* numbers, std::size_t count);
  /// As ExactSum::total().
  [[nodiscard]] double total(std::uint32_t slot) const;
  /// As ExactSum::value().
  [[nodiscard]] data::Value value(std::uint32_t slot) const;
  /// Numbers in it, infinities included.
  [[nodiscard]] std::uint64_t count(std::uint32_t slot) const;
  void clear(std::uint32_t slot);

  [[nodiscard]] std::uint64_t bytes() const;
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  [[nodiscard]] static std::size_t place_of(const Small& moved) { return static_cast<std::size_t>(moved.integers); }
  /// The ExactSum of a sum, which moves there if it has not yet.
  [[nodiscard]] ExactSum& large(Small& sum);
  void forget_all();

  data::LargeVector<Small> sums_;
  std::vector<ExactSum> large_;
  std::vector<std::size_t> free_;  // places in large_
};

}  // namespace varpulis::sums
