#pragma once
// Classifies 64 bytes of JSON: the only part of JsonIndex that depends on the processor.
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>

#include "codec/byte_block.h"
#include "data/neon_bits.h"

#if defined(__x86_64__) && defined(__GNUC__)
#include <immintrin.h>
#define VARPULIS_JSON_AVX2 gnu::target("avx2,bmi,bmi2,popcnt,pclmul")
#endif

namespace varpulis::codec {

/// The character classes of consecutive blocks. A mask has one bit per byte, the first byte in the lowest bit.
struct JsonMasks {
  static constexpr std::size_t blocks_max = 64;
  /// Entry 0 is for the block before the first.
  using Row = std::array<std::uint64_t, blocks_max + 1>;
  Row quotes, colons, commas, spaces;
  Row opens, closes;  // braces and square brackets
  Row curly;          // bit 0x20 of the byte, which distinguishes the two
  Row rare;           // backslashes and control characters
};

struct PortableJsonKernel {
  static void classify(const char* at, JsonMasks& masks, std::size_t i) {
    static_assert(std::endian::native == std::endian::little);
    static constexpr std::uint64_t ones = 0x0101010101010101U, low = ones * 0x7fU;
    std::array<std::uint64_t, 8> words{};
    std::memcpy(words.data(), at, sizeof words);
    const auto equal = [&words](unsigned char c, unsigned char compared_bits = 0xff) {
      std::uint64_t bits = 0;
      for (unsigned k = 0; k < 8; ++k) {
        const std::uint64_t difference = (words[k] ^ (ones * c)) & (ones * compared_bits);
        const std::uint64_t zeros = ~(((difference & low) + low) | difference | low);
        bits |= (zeros * 0x0002040810204081U) >> 56U << (8 * k);  // gathers the high bits
      }
      return bits;
    };
    masks.quotes[i] = equal('"');
    masks.colons[i] = equal(':');
    masks.commas[i] = equal(',');
    masks.spaces[i] = equal(' ');
    masks.opens[i] = equal('{', 0xdf);
    masks.closes[i] = equal('}', 0xdf);
    masks.curly[i] = equal(0x20, 0x20);
    masks.rare[i] = equal('\\') | equal(0, 0xe0);
  }
  /// Each bit becomes the parity of the bits up to and including it.
  static std::uint64_t prefix_xor(std::uint64_t bits) {
    for (unsigned shift = 1; shift < 64; shift *= 2) bits ^= bits << shift;
    return bits;
  }
};

#ifdef VARPULIS_JSON_AVX2
struct Avx2JsonKernel {
  static bool is_supported() {
    static const bool supported = __builtin_cpu_supports("avx2") != 0 && __builtin_cpu_supports("bmi") != 0 &&
                                  __builtin_cpu_supports("bmi2") != 0 && __builtin_cpu_supports("popcnt") != 0 &&
                                  __builtin_cpu_supports("pclmul") != 0;
    return supported;
  }
  [[VARPULIS_JSON_AVX2]] static void classify(const char* at, JsonMasks& masks, std::size_t i) {
    const __m256i low = _mm256_loadu_si256(reinterpret_cast<const __m256i*>(at));
    const __m256i high = _mm256_loadu_si256(reinterpret_cast<const __m256i*>(at + 32));
    const __m256i bit5 = _mm256_set1_epi8(0x20);
    masks.quotes[i] = bits(is(low, '"'), is(high, '"'));
    masks.colons[i] = bits(is(low, ':'), is(high, ':'));
    masks.commas[i] = bits(is(low, ','), is(high, ','));
    masks.spaces[i] = bits(is(low, ' '), is(high, ' '));
    masks.opens[i] = bits(is(low | bit5, '{'), is(high | bit5, '{'));
    masks.closes[i] = bits(is(low | bit5, '}'), is(high | bit5, '}'));
    masks.curly[i] = bits(_mm256_slli_epi16(low, 2), _mm256_slli_epi16(high, 2));
    masks.rare[i] = bits(is_rare(low), is_rare(high));
  }
  [[VARPULIS_JSON_AVX2]] static std::uint64_t prefix_xor(std::uint64_t mask) {
    const __m128i product = _mm_clmulepi64_si128(_mm_cvtsi64_si128(static_cast<long long>(mask)), _mm_set1_epi8(-1), 0);
    return static_cast<std::uint64_t>(_mm_cvtsi128_si64(product));
  }

 private:
  [[VARPULIS_JSON_AVX2]] static __m256i is(__m256i bytes, char c) {
    return _mm256_cmpeq_epi8(bytes, _mm256_set1_epi8(c));
  }
  [[VARPULIS_JSON_AVX2]] static __m256i is_rare(__m256i bytes) {
    return is(bytes, '\\') | is(bytes | _mm256_set1_epi8(0x1f), 0x1f);
  }
  [[VARPULIS_JSON_AVX2]] static std::uint64_t bits(__m256i low, __m256i high) {
    return static_cast<std::uint32_t>(_mm256_movemask_epi8(low)) |
           std::uint64_t{static_cast<std::uint32_t>(_mm256_movemask_epi8(high))} << 32U;
  }
};
#elif defined(__ARM_NEON)
struct NeonJsonKernel {
  static void classify(const char* at, JsonMasks& masks, std::size_t i) {
    using block::Bytes, block::is, block::load;
    const auto bits = [at](auto test) {
      return data::bits_of_bytes(test(load(at)), test(load(at + 16)), test(load(at + 32)), test(load(at + 48)));
    };
    masks.quotes[i] = bits([](Bytes bytes) { return is(bytes, '"'); });
    masks.colons[i] = bits([](Bytes bytes) { return is(bytes, ':'); });
    masks.commas[i] = bits([](Bytes bytes) { return is(bytes, ','); });
    masks.spaces[i] = bits([](Bytes bytes) { return is(bytes, ' '); });
    masks.opens[i] = bits([](Bytes bytes) { return is(bytes | block::all(0x20), '{'); });
    masks.closes[i] = bits([](Bytes bytes) { return is(bytes | block::all(0x20), '}'); });
    masks.curly[i] = bits([](Bytes bytes) { return vtstq_u8(bytes, block::all(0x20)); });
    masks.rare[i] = bits([](Bytes bytes) { return vorrq_u8(is(bytes, '\\'), block::is_control(bytes)); });
  }
  static std::uint64_t prefix_xor(std::uint64_t mask) { return PortableJsonKernel::prefix_xor(mask); }
};
#endif

}  // namespace varpulis::codec
