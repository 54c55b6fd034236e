#pragma once
// Sixteen bytes at once, by what every processor of its kind has: SSE2 on x86-64, NEON on 64-bit ARM. Elsewhere
// VARPULIS_HAS_BLOCKS is 0, and those who use this have a plain way.
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

#if defined(__SSE2__)
#include <emmintrin.h>
#define VARPULIS_HAS_BLOCKS 1
#elif defined(__ARM_NEON)
#include <arm_neon.h>
#define VARPULIS_HAS_BLOCKS 1
#else
#define VARPULIS_HAS_BLOCKS 0
#endif

#if VARPULIS_HAS_BLOCKS
namespace varpulis::codec::block {

inline constexpr std::ptrdiff_t size = 16;

// Tests give Bytes too, 255 where they hold and 0 elsewhere, which `|` and `&` combine. Places says which bytes those
// are, in a number, the first byte in the lowest bits.
#if defined(__SSE2__)
using Bytes = __m128i;
using Places = std::uint32_t;
inline constexpr unsigned bits_per_place = 1;

inline Bytes load(const void* from) { return _mm_loadu_si128(static_cast<const Bytes*>(from)); }
inline Bytes all(char c) { return _mm_set1_epi8(c); }
/// Zeros come in behind.
template <int Count>
Bytes without_first(Bytes bytes) {
  return _mm_srli_si128(bytes, Count);
}

inline Bytes equal(Bytes left, Bytes right) { return _mm_cmpeq_epi8(left, right); }
inline Bytes is_control(Bytes bytes) { return equal(_mm_min_epu8(bytes, all(0x1f)), bytes); }
/// Signed: what is no ASCII is less than a blank too.
inline Bytes is_control_or_beyond_ascii(Bytes bytes) { return _mm_cmplt_epi8(bytes, all(' ')); }
inline Bytes is_between(Bytes bytes, char first, char last) {
  // They become the greatest of the signed bytes.
  const Bytes moved = _mm_add_epi8(bytes, all(static_cast<char>(127 - last)));
  return _mm_cmpgt_epi8(moved, all(static_cast<char>(126 - (last - first))));
}

inline Places places(Bytes holds) { return static_cast<Places>(_mm_movemask_epi8(holds)); }
inline Places beyond_ascii(Bytes bytes) { return places(bytes); }
/// The first places, up to `size` of them.
inline Places before(std::size_t count) { return (1U << count) - 1; }
/// There has to be one, or they are the complement of places(): then it is `size` at most.
inline std::uint32_t first(Places found) { return static_cast<std::uint32_t>(__builtin_ctz(found)); }
inline Places but_first(Places found) { return found & (found - 1); }
#else
using Bytes = uint8x16_t;
using Places = std::uint64_t;
inline constexpr unsigned bits_per_place = 4;  // that takes one instruction, and single bits take five

inline Bytes load(const void* from) { return vld1q_u8(static_cast<const std::uint8_t*>(from)); }
inline Bytes all(char c) { return vdupq_n_u8(static_cast<std::uint8_t>(c)); }
template <int Count>
Bytes without_first(Bytes bytes) {
  return vextq_u8(bytes, all(0), Count);
}

inline Bytes equal(Bytes left, Bytes right) { return vceqq_u8(left, right); }
inline Bytes is_control(Bytes bytes) { return vcltq_u8(bytes, all(' ')); }
inline Bytes is_control_or_beyond_ascii(Bytes bytes) { return vcltq_s8(vreinterpretq_s8_u8(bytes), vdupq_n_s8(' ')); }
inline Bytes is_between(Bytes bytes, char first, char last) {
  return vcleq_u8(bytes - all(first), all(static_cast<char>(last - first)));
}

inline Places places(Bytes holds) {
  return vget_lane_u64(vreinterpret_u64_u8(vshrn_n_u16(vreinterpretq_u16_u8(holds), 4)), 0);
}
inline Places beyond_ascii(Bytes bytes) { return places(vcltzq_s8(vreinterpretq_s8_u8(bytes))); }
inline Places before(std::size_t count) {
  return count < size ? (Places{1} << bits_per_place * count) - 1 : ~Places{0};
}
inline std::uint32_t first(Places found) {
  return static_cast<std::uint32_t>(std::countr_zero(found)) / bits_per_place;
}
inline Places but_first(Places found) { return found & ~((found & -found) * 0xfU); }
#endif

inline void store(char* to, Bytes bytes) { std::memcpy(to, &bytes, sizeof bytes); }
inline Bytes is(Bytes bytes, char c) { return equal(bytes, all(c)); }
inline Bytes is_quote_or_backslash(Bytes bytes) { return is(bytes, '"') | is(bytes, '\\'); }

}  // namespace varpulis::codec::block
#endif
