#pragma once
// The widest byte vectors in use: AVX2 on x86-64, selected at run time, and NEON on 64-bit ARM. Functions that use them
// have the attribute VARPULIS_WIDE and run only if wide::is_supported(). On other processors the macro is undefined.
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>

#if defined(__x86_64__) && defined(__GNUC__)
#include <immintrin.h>
#define VARPULIS_WIDE gnu::target("avx2,bmi,popcnt")
#elif defined(__ARM_NEON)
#include "data/neon_bits.h"
#define VARPULIS_WIDE
#endif

#ifdef VARPULIS_WIDE
namespace varpulis::codec::wide {

using NibbleTable = std::array<std::uint8_t, 16>;

#ifdef __x86_64__
using Bytes = __m256i;

inline bool is_supported() {
  return __builtin_cpu_supports("avx2") != 0 && __builtin_cpu_supports("bmi") != 0 &&
         __builtin_cpu_supports("popcnt") != 0;
}
[[VARPULIS_WIDE]] inline Bytes load(const char* at) { return _mm256_loadu_si256(reinterpret_cast<const Bytes*>(at)); }
[[VARPULIS_WIDE]] inline Bytes all(std::uint8_t byte) { return _mm256_set1_epi8(static_cast<char>(byte)); }
[[VARPULIS_WIDE]] inline bool is_zero(Bytes bytes) { return _mm256_testz_si256(bytes, bytes) != 0; }
[[VARPULIS_WIDE]] inline bool is_ascii(Bytes bytes) { return _mm256_movemask_epi8(bytes) == 0; }
[[VARPULIS_WIDE]] inline Bytes high_nibbles(Bytes bytes) { return _mm256_srli_epi16(bytes, 4) & all(0x0f); }
[[VARPULIS_WIDE]] inline Bytes saturating_sub(Bytes left, Bytes right) { return _mm256_subs_epu8(left, right); }
[[VARPULIS_WIDE]] inline Bytes look_up(const NibbleTable& table, Bytes nibbles) {
  const __m128i half = _mm_loadu_si128(reinterpret_cast<const __m128i*>(table.data()));
  return _mm256_shuffle_epi8(_mm256_broadcastsi128_si256(half), nibbles);
}
/// For each byte of `current`, the byte `Distance` positions before it.
template <int Distance>
[[VARPULIS_WIDE]] inline Bytes preceding(Bytes previous, Bytes current) {
  return _mm256_alignr_epi8(current, _mm256_permute2x128_si256(previous, current, 0x21), 16 - Distance);
}
/// One bit for each of 64 bytes, set where it equals `c`.
[[VARPULIS_WIDE]] inline std::uint64_t equal_bits(const char* at, char c) {
  const Bytes wanted = _mm256_set1_epi8(c);
  const auto low = static_cast<std::uint32_t>(_mm256_movemask_epi8(_mm256_cmpeq_epi8(load(at), wanted)));
  const auto high = static_cast<std::uint32_t>(_mm256_movemask_epi8(_mm256_cmpeq_epi8(load(at + 32), wanted)));
  return low | std::uint64_t{high} << 32U;
}
#else
using Bytes = uint8x16_t;

inline bool is_supported() { return true; }
inline Bytes load(const char* at) { return vld1q_u8(reinterpret_cast<const std::uint8_t*>(at)); }
inline Bytes all(std::uint8_t byte) { return vdupq_n_u8(byte); }
inline bool is_zero(Bytes bytes) { return vmaxvq_u8(bytes) == 0; }
inline bool is_ascii(Bytes bytes) { return vmaxvq_u8(bytes) < 0x80; }
inline Bytes high_nibbles(Bytes bytes) { return vshrq_n_u8(bytes, 4); }
inline Bytes saturating_sub(Bytes left, Bytes right) { return vqsubq_u8(left, right); }
inline Bytes look_up(const NibbleTable& table, Bytes nibbles) { return vqtbl1q_u8(vld1q_u8(table.data()), nibbles); }
template <int Distance>
inline Bytes preceding(Bytes previous, Bytes current) {
  return vextq_u8(previous, current, 16 - Distance);
}
inline std::uint64_t equal_bits(const char* at, char c) {
  const Bytes wanted = all(static_cast<std::uint8_t>(c));
  return data::bits_of_bytes(vceqq_u8(load(at), wanted), vceqq_u8(load(at + 16), wanted),
                             vceqq_u8(load(at + 32), wanted), vceqq_u8(load(at + 48), wanted));
}
#endif

}  // namespace varpulis::codec::wide
#endif
