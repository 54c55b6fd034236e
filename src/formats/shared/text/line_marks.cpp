#include "formats/shared/text/line_marks.h"

#include <algorithm>
#include <bit>

#include "codec/byte_block.h"
#include "codec/wide_block.h"
#include "data/neon_bits.h"

// Vectors look at a line of the cache at a time. That takes AVX2, which not every x86-64 machine has: chosen when running.
#if defined(__x86_64__) && defined(__GNUC__)
#include <immintrin.h>
#define VARPULIS_BY_VECTORS gnu::target("avx2,bmi,popcnt")
#elif defined(__ARM_NEON)
#define VARPULIS_BY_VECTORS
#endif

namespace varpulis::codec {
namespace {

/// Whether a byte is marked in JSON Lines.
struct JsonMark {
  [[nodiscard]] bool operator()(const char* at) const { return *at == '\n' || (*at == '"' && at[1] == ':'); }
#if defined(__x86_64__) && defined(__GNUC__)
  [[nodiscard, VARPULIS_BY_VECTORS]] std::uint32_t of_32(const char* at) const {
    const __m256i block = _mm256_loadu_si256(reinterpret_cast<const __m256i*>(at));
    const __m256i next = _mm256_loadu_si256(reinterpret_cast<const __m256i*>(at + 1));
    const __m256i closes = _mm256_and_si256(_mm256_cmpeq_epi8(block, _mm256_set1_epi8('"')),
                                            _mm256_cmpeq_epi8(next, _mm256_set1_epi8(':')));
    return static_cast<std::uint32_t>(
        _mm256_movemask_epi8(_mm256_or_si256(closes, _mm256_cmpeq_epi8(block, _mm256_set1_epi8('\n')))));
  }
#elif defined(__ARM_NEON)
  [[nodiscard]] block::Bytes of_16(const char* at) const {
    const block::Bytes bytes = block::load(at);
    return (block::is(bytes, '"') & block::is(block::load(at + 1), ':')) | block::is(bytes, '\n');
  }
#endif
};

template <class Mark>
std::size_t find_by_bytes(std::string_view text, Mark is_marked, std::uint32_t* places) {
  std::uint32_t* to = places;
  for (std::size_t i = 0; i < text.size(); ++i) {
    *to = static_cast<std::uint32_t>(i);
    to += is_marked(text.data() + i) ? 1 : 0;
  }
  return static_cast<std::size_t>(to - places);
}

#if defined(__x86_64__) && defined(__GNUC__)
bool has_vectors() {
  static const bool has = __builtin_cpu_supports("avx2") != 0 && __builtin_cpu_supports("bmi") != 0 &&
                          __builtin_cpu_supports("popcnt") != 0;
  return has;
}

template <class Mark>
[[VARPULIS_BY_VECTORS]] std::uint64_t of_64(Mark mark, const char* at) {
  return mark.of_32(at) | std::uint64_t{mark.of_32(at + 32)} << 32U;
}
#elif defined(__ARM_NEON)
bool has_vectors() { return true; }

template <class Mark>
std::uint64_t of_64(Mark mark, const char* at) {
  return data::bits_of_bytes(mark.of_16(at), mark.of_16(at + 16), mark.of_16(at + 32), mark.of_16(at + 48));
}
#endif

#ifdef VARPULIS_BY_VECTORS
template <class Mark>
[[VARPULIS_BY_VECTORS]] std::size_t find_by_vectors(std::string_view text, Mark mark, std::uint32_t* places) {
  constexpr std::size_t line_of_cache = 64;
  // So many are written at once, whether they are there or not: to guess the number wrong would cost more.
  constexpr int at_once = 6;
  std::uint32_t* to = places;
  for (std::size_t i = 0; i < text.size(); i += line_of_cache) {
    std::uint64_t bits = of_64(mark, text.data() + i);
    if (text.size() - i < line_of_cache) bits &= (std::uint64_t{1} << (text.size() - i)) - 1;
    const int count = std::popcount(bits);
    std::uint32_t* const end = to + count;
    for (int k = 0; k < at_once; ++k, bits &= bits - 1)
      to[k] = static_cast<std::uint32_t>(i) + static_cast<std::uint32_t>(std::countr_zero(bits));
    if (count > at_once) [[unlikely]] {
      for (to += at_once; to < end; bits &= bits - 1)
        *to++ = static_cast<std::uint32_t>(i) + static_cast<std::uint32_t>(std::countr_zero(bits));
    }
    to = end;
  }
  return static_cast<std::size_t>(to - places);
}

[[VARPULIS_BY_VECTORS]] std::size_t find_ends_by_vectors(std::string_view text, std::size_t lines_max,
                                                         std::uint32_t* ends) {
  constexpr std::size_t line_of_cache = 64, bytes_ahead = 2048;
  std::size_t count = 0;
  for (std::size_t i = 0; i < text.size() && count < lines_max; i += line_of_cache) {
    __builtin_prefetch(text.data() + i + bytes_ahead);
    std::uint64_t bits = wide::equal_bits(text.data() + i, '\n');
    // The first one is written whether it is there or not; few lines are so short that there is a second.
    ends[count] = static_cast<std::uint32_t>(i + 1) + static_cast<std::uint32_t>(std::countr_zero(bits));
    count += bits != 0 ? 1 : 0;
    while ((bits &= bits - 1) != 0)
      ends[count++] = static_cast<std::uint32_t>(i + 1) + static_cast<std::uint32_t>(std::countr_zero(bits));
  }
  while (count > 0 && ends[count - 1] > text.size()) --count;
  return std::min(count, lines_max);
}
#endif

std::size_t find_ends_by_search(std::string_view text, std::size_t lines_max, std::uint32_t* ends) {
  std::size_t count = 0;
  for (std::size_t at = text.find('\n'); at != std::string_view::npos && count < lines_max;
       at = text.find('\n', at + 1)) {
    ends[count++] = static_cast<std::uint32_t>(at + 1);
  }
  return count;
}

template <class Mark>
std::size_t find_marks(std::string_view text, Mark mark, std::uint32_t* places) {
#ifdef VARPULIS_BY_VECTORS
  if (has_vectors()) return find_by_vectors(text, mark, places);
#endif
  return find_by_bytes(text, mark, places);
}

}  // namespace

std::size_t find_json_marks(std::string_view text, std::uint32_t* marks) { return find_marks(text, JsonMark{}, marks); }

std::size_t find_line_starts(std::string_view text, std::size_t lines_max, std::uint32_t* starts) {
  starts[0] = 0;
#ifdef VARPULIS_BY_VECTORS
  if (has_vectors()) return find_ends_by_vectors(text, lines_max, starts + 1);
#endif
  return find_ends_by_search(text, lines_max, starts + 1);
}

const std::uint32_t* LineMarks::look_at(std::uint64_t offset, std::string_view text, std::size_t wanted) {
  const std::string_view near = text.substr(0, bytes_max);
  const bool was_looked_at = offset == begin_ && near.size() <= size_;
  if (!was_looked_at) {
    begin_ = offset;
    size_ = near.size();
    if (marks_.size() < line_marks_max(size_)) marks_.resize(line_marks_max(size_));
    count_ = find_json_marks(near, marks_.data());
  }
  next_ = 0;
  base_ = text.data();
  return count_ >= wanted ? marks_.data() : nullptr;
}

}  // namespace varpulis::codec
