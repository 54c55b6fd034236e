#include "formats/windows/evtx/evtx_checksum.h"

#include <zlib.h>

#include <cstring>

#ifdef __x86_64__
#include <immintrin.h>
#endif

namespace varpulis::formats::windows {
namespace {

std::uint32_t zlib_checksum(const void* bytes, std::size_t size, std::uint32_t so_far) {
  return static_cast<std::uint32_t>(crc32_z(so_far, static_cast<const Bytef*>(bytes), size));
}

#ifdef __x86_64__
constexpr std::size_t crc_fold_bytes = 64;

/// Consumes whole blocks, and folds them into one that has the same remainder. Source: Gopal et al., "Fast CRC
/// Computation for Generic Polynomials Using PCLMULQDQ Instruction", Intel, 2009.
[[gnu::target("pclmul")]] std::uint32_t folded_checksum(std::string_view& bytes, std::uint32_t so_far) {
  const __m128i factors = _mm_set_epi64x(0x1'c6e4'1596, 0x1'5444'2bd4);  // x^480 and x^544 mod P, reflected
  __m128i lanes[crc_fold_bytes / sizeof(__m128i)];
  std::memcpy(lanes, bytes.data(), crc_fold_bytes);
  lanes[0] ^= _mm_cvtsi32_si128(static_cast<int>(~so_far));
  std::size_t at = crc_fold_bytes;
  while (at + crc_fold_bytes <= bytes.size()) {
    for (__m128i& lane : lanes) {
      lane = _mm_clmulepi64_si128(lane, factors, 0x00) ^ _mm_clmulepi64_si128(lane, factors, 0x11) ^
             _mm_loadu_si128(reinterpret_cast<const __m128i*>(bytes.data() + at));
      at += sizeof lane;
    }
  }
  bytes.remove_prefix(at);
  // A copy lets the compiler keep the lanes in registers.
  const __m128i folded[] = {lanes[0], lanes[1], lanes[2], lanes[3]};
  return zlib_checksum(folded, sizeof folded, ~0U);
}
#endif

}  // namespace

std::uint32_t evtx_checksum(std::string_view bytes, std::uint32_t so_far) {
#ifdef __x86_64__
  if (bytes.size() >= crc_fold_bytes && __builtin_cpu_supports("pclmul") != 0) so_far = folded_checksum(bytes, so_far);
#endif
  return zlib_checksum(bytes.data(), bytes.size(), so_far);
}

}  // namespace varpulis::formats::windows
