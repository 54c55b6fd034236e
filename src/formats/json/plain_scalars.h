#pragma once
// Passes over the scalars that runs accept. The caller checks the byte at which they stop.
#include "formats/shared/text/value_span.h"

namespace varpulis::codec {

#if VARPULIS_HAS_BLOCKS
[[gnu::always_inline]] inline bool pass_plain_number(const char*& at, ValueSpan::Shape& shape) {
  at += *at == '-' ? 1 : 0;
  const block::Places others = ~block::places(block::is_between(block::load(at), '0', '9'));
  const std::uint32_t whole = block::first(others);
  if (whole == 0 || (*at == '0' && whole > 1)) return false;
  if (at[whole] != '.') {
    shape = ValueSpan::Shape::integer;
    at += whole;
    return true;
  }
  const std::uint32_t size = block::first(block::but_first(others));
  shape = ValueSpan::Shape::decimal;
  at += size;
  return size > whole + 1;
}
#else
inline bool pass_plain_number(const char*& /*at*/, ValueSpan::Shape& /*shape*/) { return false; }
#endif

[[gnu::always_inline]] inline bool pass_word(const char*& at) {
  const bool is_false = std::memcmp(at, "false", 5) == 0;
  const bool is_word = is_false || std::memcmp(at, "true", 4) == 0 || std::memcmp(at, "null", 4) == 0;
  at += is_false ? 5 : 4;
  return is_word;
}

}  // namespace varpulis::codec
