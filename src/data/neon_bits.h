#pragma once
// ARM has no instruction that takes a bit from each byte of a vector.
#ifdef __ARM_NEON
#include <arm_neon.h>

#include <cstdint>

namespace varpulis::data {

/// A bit for each of 64 bytes, all of which are 0 or 255. The first byte has the lowest bit.
[[nodiscard]] inline std::uint64_t bits_of_bytes(uint8x16_t first, uint8x16_t second, uint8x16_t third,
                                                 uint8x16_t fourth) {
  const uint8x16_t weights = {1, 2, 4, 8, 16, 32, 64, 128, 1, 2, 4, 8, 16, 32, 64, 128};
  const uint8x16_t fours =
      vpaddq_u8(vpaddq_u8(first & weights, second & weights), vpaddq_u8(third & weights, fourth & weights));
  return vgetq_lane_u64(vreinterpretq_u64_u8(vpaddq_u8(fours, fours)), 0);
}

}  // namespace varpulis::data
#endif
