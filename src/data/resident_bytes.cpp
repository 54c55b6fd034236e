#include "data/resident_bytes.h"

namespace varpulis::data {
namespace {

struct SizeSample {
  std::uint64_t sum = 0;
  std::uint64_t largest_guess = 0;  // the most that was extrapolated from one large element
};

/// Reads one element of each range. Frequent keys appear first and have the lowest slots, so ranges are shorter there.
SizeSample sample_sizes(std::uint64_t count, std::uint64_t ranges, std::uint64_t guess_max,
                        const std::function<std::uint64_t(std::size_t)>& bytes_of) {
  constexpr std::uint64_t small_bytes = 256;
  SizeSample sample;
  for (std::uint64_t begin = 0, length = 0; begin < count; begin += length) {
    length = std::min({begin / 16 + 1, count / ranges + 1, count - begin});
    // A fixed offset in each range would miss data that alternates.
    const std::uint64_t bytes = bytes_of(begin + (begin * begin * 0x9e3779b97f4a7c15U >> 32U) % length);
    const std::uint64_t guess = (length - 1) * (bytes - std::min(bytes, small_bytes));
    sample.sum += length * bytes - (guess > guess_max ? guess : 0);
    sample.largest_guess = std::max(sample.largest_guess, guess);
  }
  return sample;
}

}  // namespace

std::uint64_t sampled_bytes(std::uint64_t count, const std::function<std::uint64_t(std::size_t)>& bytes_of) {
  constexpr std::uint64_t few_ranges = 128, many_ranges = 2048, most_ranges = 16'384;
  // How many large elements a sample must have seen to be precise, to be usable, and to justify the largest sample.
  constexpr std::uint64_t precise_guesses = 64, usable_guesses = 32, several_guesses = 4;
  for (std::uint64_t ranges = few_ranges;; ranges = ranges == few_ranges ? many_ranges : most_ranges) {
    const SizeSample sample = sample_sizes(count, ranges, UINT64_MAX, bytes_of);
    if (sample.largest_guess <= sample.sum / precise_guesses) return sample.sum;
    if (ranges == most_ranges || (ranges == many_ranges && sample.largest_guess > sample.sum / several_guesses))
      return sample_sizes(count, ranges, sample.sum / usable_guesses, bytes_of).sum;
  }
}

}  // namespace varpulis::data
