#pragma once
#include <cstdint>
#include <span>
#include <vector>

namespace varpulis {

/// How many values were at most as large as each bound.
class Histogram {
 public:
  /// `bounds` ascend and outlive it.
  explicit Histogram(std::span<const double> bounds) : bounds_(bounds), counts_(bounds.size()) {}
  void add(double value);
  /// All values of another one with the same bounds.
  void add(const Histogram& other);
  [[nodiscard]] std::span<const double> bounds() const { return bounds_; }
  [[nodiscard]] std::uint64_t up_to(std::size_t bound) const { return counts_[bound]; }
  [[nodiscard]] std::uint64_t count() const { return count_; }
  [[nodiscard]] double sum() const { return sum_; }

  /// All but the bounds, for another machine.
  struct Counts {
    std::vector<std::uint64_t> up_to;
    std::uint64_t count = 0;
    double sum = 0;
  };
  [[nodiscard]] Counts counts() const { return {.up_to = counts_, .count = count_, .sum = sum_}; }
  /// False: they are of other bounds.
  [[nodiscard]] bool set(Counts counts);

 private:
  std::span<const double> bounds_;
  std::vector<std::uint64_t> counts_;
  std::uint64_t count_ = 0;
  double sum_ = 0;
};

}  // namespace varpulis
