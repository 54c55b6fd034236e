#pragma once
// Vectorized UTF-8 validation, for use inside other passes over a text.
// Source: Keiser and Lemire, "Validating UTF-8 In Less Than One Instruction Per Byte", 2021.
#include "codec/wide_block.h"

#ifdef VARPULIS_WIDE
namespace varpulis::codec::wide {

/// An illegal pair of bytes, as the sets of nibbles that form it. Bit n of a set stands for the nibble n.
struct Utf8PairRule {
  std::uint16_t first_high, first_low, second_high;
};
inline constexpr Utf8PairRule utf8_pair_rules[] = {
    {0xf000, 0xffff, 0xf0ff},  // a lead byte without continuation
    {0x00ff, 0xffff, 0x0f00},  // a continuation after ASCII
    {0x1000, 0x0003, 0x0f00},  // C0, C1: overlong
    {0x4000, 0x0001, 0x0300},  // E0 80 to E0 9F: overlong
    {0x4000, 0x2000, 0x0c00},  // ED A0 to ED BF: surrogates
    {0x8000, 0xfff0, 0x0e00},  // F4 90 and above: beyond U+10FFFF
    {0x8000, 0xffe1, 0x0100},  // F0 8x: overlong; F5 8x and above: beyond U+10FFFF
    {0x0f00, 0xffff, 0x0f00},  // two continuations, which longer characters require; must be bit 7
};

/// For each nibble, the rules that contain it.
constexpr NibbleTable utf8_rule_table(std::uint16_t Utf8PairRule::* nibbles) {
  NibbleTable table{};
  for (unsigned rule = 0; rule < 8; ++rule) {
    const unsigned set = utf8_pair_rules[rule].*nibbles;
    for (unsigned nibble = 0; nibble < 16; ++nibble)
      table[nibble] |= static_cast<std::uint8_t>((set >> nibble & 1U) << rule);
  }
  return table;
}

/// Validates consecutive blocks. A truncated character is detected at the byte that follows it.
class Utf8Validator {
 public:
  static constexpr std::size_t block_bytes = 64;

  [[VARPULIS_WIDE]] Utf8Validator() : previous_(all(0)), errors_(all(0)) {}

  [[VARPULIS_WIDE]] void add(const char* at) {
    Bytes any = previous_;
    for (std::size_t i = 0; i < block_bytes; i += sizeof(Bytes)) any |= load(at + i);
    if (!wide::is_ascii(any)) add_branchless(at);
  }
  /// Faster than add() where blocks with and without non-ASCII characters alternate unpredictably.
  [[VARPULIS_WIDE]] void add_branchless(const char* at) {
    for (std::size_t i = 0; i < block_bytes; i += sizeof(Bytes)) check(load(at + i));
  }
  [[nodiscard, VARPULIS_WIDE]] bool is_valid() const { return is_zero(errors_); }

 private:
  [[VARPULIS_WIDE]] void check(Bytes bytes) {
    static constexpr NibbleTable first_high = utf8_rule_table(&Utf8PairRule::first_high);
    static constexpr NibbleTable first_low = utf8_rule_table(&Utf8PairRule::first_low);
    static constexpr NibbleTable second_high = utf8_rule_table(&Utf8PairRule::second_high);
    const Bytes first = preceding<1>(previous_, bytes);
    const Bytes rules = look_up(first_high, high_nibbles(first)) & look_up(first_low, first & all(0x0f)) &
                        look_up(second_high, high_nibbles(bytes));
    const Bytes is_third_or_fourth = saturating_sub(preceding<2>(previous_, bytes), all(0xe0 - 0x80)) |
                                     saturating_sub(preceding<3>(previous_, bytes), all(0xf0 - 0x80));
    errors_ |= rules ^ (is_third_or_fourth & all(0x80));
    previous_ = bytes;
  }

  Bytes previous_;
  Bytes errors_;
};

}  // namespace varpulis::codec::wide
#endif
