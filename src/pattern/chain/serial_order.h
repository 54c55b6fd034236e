#pragma once
#include <algorithm>
#include <bit>
#include <cstdint>
#include <vector>

namespace varpulis::pattern {

/// Sorts runs by their serials. Unless the serials are sparse, this takes linear time: a run's
/// position is the number of smaller serials in a bitmap.
template <typename SerialOf>
void sort_by_serial(std::vector<std::uint32_t>& runs, const SerialOf& serial_of) {
  if (std::ranges::is_sorted(runs, {}, serial_of)) return;
  constexpr std::uint64_t word_bits = 64;
  const auto extremes = std::ranges::minmax(runs, {}, serial_of);
  const std::uint64_t first = serial_of(extremes.min), words = (serial_of(extremes.max) - first) / word_bits + 1;
  if (words > runs.size()) {
    std::ranges::stable_sort(runs, {}, serial_of);  // introsort degrades on nearly sorted runs
    return;
  }
  std::vector<std::uint64_t> present(words);
  for (const std::uint32_t run : runs) {
    const std::uint64_t bit = serial_of(run) - first;
    present[bit / word_bits] |= std::uint64_t{1} << (bit % word_bits);
  }
  const auto count = [](std::uint64_t word) { return static_cast<std::uint32_t>(std::popcount(word)); };
  std::vector<std::uint32_t> before(words), sorted(runs.size());
  for (std::size_t word = 1; word < words; ++word) before[word] = before[word - 1] + count(present[word - 1]);
  if (before.back() + count(present.back()) < runs.size()) {  // a corrupt snapshot may repeat serials
    std::ranges::stable_sort(runs, {}, serial_of);
    return;
  }
  for (const std::uint32_t run : runs) {
    const std::uint64_t bit = serial_of(run) - first, lower = (std::uint64_t{1} << (bit % word_bits)) - 1;
    sorted[before[bit / word_bits] + count(present[bit / word_bits] & lower)] = run;
  }
  runs.swap(sorted);
}

}  // namespace varpulis::pattern
