#pragma once
#include <string>
#include <unordered_map>
#include <vector>

#include "data/batch.h"
#include "plan/plan.h"

namespace varpulis::runtime {

/// Estimates the most frequent keys of a task. The sampling rate falls from every row to about one in `gap_max` / 2.
class KeySample {
 public:
  using Counts = std::vector<std::pair<std::string, std::uint64_t>>;
  static constexpr std::size_t keys_max = 256, key_bytes_max = 128, gap_max = 512;

  void add(const data::Rows& rows, const plan::ShardKey& key);
  /// The highest count first.
  [[nodiscard]] Counts top(std::size_t count) const;

 private:
  std::unordered_map<std::string, std::uint64_t> counts_;
  std::uint64_t samples_ = 0;
  std::size_t skip_ = 0;  // rows before the next sample
};

}  // namespace varpulis::runtime
