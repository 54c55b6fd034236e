#pragma once
#include <algorithm>
#include <cstdint>
#include <utility>

namespace varpulis::expr {

/// Limits the strings, arrays and maps that the evaluation of one expression makes for a batch, on this thread and
/// while it lives. Once it is exhausted, nodes leave rows missing, so the owner must discard the result.
class BatchBudget {
 public:
  /// A single row has no budget, because it cannot be split.
  explicit BatchBudget(std::size_t rows) : outer_(std::exchange(remaining, rows > 1 ? bytes_max : unlimited)) {}
  ~BatchBudget() { remaining = outer_; }
  BatchBudget(const BatchBudget&) = delete;
  BatchBudget& operator=(const BatchBudget&) = delete;

  [[nodiscard]] static std::uint64_t bytes_left() { return remaining; }
  [[nodiscard]] static bool is_exhausted() { return remaining == 0; }
  static void charge(std::uint64_t bytes) {
    if (remaining != unlimited) remaining -= std::min(remaining, bytes);
  }

 private:
  static constexpr std::uint64_t bytes_max = 256U << 20U, unlimited = UINT64_MAX;
  static constinit inline thread_local std::uint64_t remaining = unlimited;

  std::uint64_t outer_;
};

}  // namespace varpulis::expr
