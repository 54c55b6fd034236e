#pragma once
// Reads the primitives of a binary record, and enforces its limits.
#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "codec/limits.h"
#include "codec/utf8.h"

namespace varpulis {
class TimeZone;
}

namespace varpulis::schema {

static_assert(std::endian::native == std::endian::little);

inline constexpr std::size_t nesting_max = 100;
/// An upper bound of the JSON of a scalar, with its punctuation.
inline constexpr std::size_t scalar_cost = 48;

/// What the values of a record are decoded for.
enum class Target : std::uint8_t {
  columns,
  json,      // a rounded decimal is an annotation, so that it is counted once, when the JSON is decoded
  identity,  // the values of release 0.3, by which checkpoints recognize a file
};

/// After a failure the cursor is at its end and returns zeros, so callers test `error` only in loops and at the end.
struct Cursor {
  explicit Cursor(std::string_view bytes)
      : at(bytes.data()),
        end(bytes.data() + bytes.size()),
        cost_max(std::min<std::size_t>(32U << 20U, (128U << 10U) + 2000 * bytes.size())) {}

  [[nodiscard]] std::size_t left() const { return static_cast<std::size_t>(end - at); }
  [[nodiscard]] std::string_view rest() const { return {at, left()}; }
  void fail(const char* cause) {
    if (error == nullptr) error = cause;
    at = end;
  }
  /// Fails on data that is valid, but beyond a limit.
  void exceed(const char* cause) {
    if (error == nullptr) exceeds_limit = true;
    fail(cause);
  }

  [[gnu::always_inline]] std::uint64_t varint() {
    if (at != end && static_cast<unsigned char>(*at) < 0x80) return static_cast<unsigned char>(*at++);
    std::uint64_t word = 0;
    if (left() < sizeof word) return long_varint();
    std::memcpy(&word, at, sizeof word);
    const std::uint64_t last_bytes = ~word & 0x8080808080808080U;
    if (last_bytes == 0) return long_varint();
    at += std::countr_zero(last_bytes) / 8 + 1;
    // Joins the groups of 7 bits in pairs, three times.
    word &= last_bytes ^ (last_bytes - 1);
    word = (word & 0x007f007f007f007fU) | (word & 0x7f007f007f007f00U) >> 1U;
    word = (word & 0x00003fff00003fffU) | (word & 0x3fff00003fff0000U) >> 2U;
    return (word & 0x0fffffffU) | (word >> 32U) << 28U;
  }
  [[gnu::always_inline]] std::string_view bytes(std::uint64_t size) {
    if (size > left()) [[unlikely]] {
      fail("a value extends beyond the end of the data");
      return {at, at};
    }
    at += size;
    return {at - size, size};
  }
  template <typename Number>
  Number fixed() {
    Number number = 0;
    if (const std::string_view from = bytes(sizeof number); !from.empty())
      std::memcpy(&number, &from.front(), sizeof number);
    return number;
  }
  [[gnu::always_inline]] std::string_view checked_text(std::string_view text) {
    if (!is_ascii(text) && !codec::is_utf8(text)) [[unlikely]]
      fail("a string is not valid UTF-8");
    return text;
  }
  double checked_real(double number) {
    if (!std::isfinite(number)) [[unlikely]]
      is_irregular = true;
    return number;
  }

  /// Accounts for output that takes little or no input: names, nulls and defaults. False: the cursor has failed.
  bool charge(std::size_t json_bytes) {
    cost += json_bytes;
    if (cost > cost_max) [[unlikely]]
      exceed("the record expands to more than 2000 times its size, or to more than 32 MB");
    return error == nullptr;
  }
  /// To be called for each nested value. False: the cursor has failed.
  bool enter(std::size_t depth) {
    if (depth + 2 >= codec::EventLimits().depth_max) is_irregular = true;
    if (depth > nesting_max) exceed("the record is nested more than 100 levels deep");
    return error == nullptr;
  }

  const char* at;
  const char* end;
  const char* error = nullptr;
  std::size_t cost = 0, cost_max;
  const TimeZone* zone = nullptr;  // of local timestamps; null: UTC
  std::uint32_t decimals_rounded = 0;
  std::uint32_t not_finite = 0;  // floats that became null
  bool exceeds_limit = false;
  Target target = Target::columns;
  bool is_irregular = false;  // the record may have a value that events cannot hold, which the JSON decoder counts

 private:
  std::uint64_t long_varint() {
    std::uint64_t number = 0;
    const char* next = at;
    for (unsigned shift = 0; shift < 64 && next != end; shift += 7) {
      const std::uint64_t byte = static_cast<unsigned char>(*next++);
      number |= (byte & 0x7fU) << shift;
      if (byte >= 0x80) continue;
      at = next;
      return number;
    }
    fail("a number is truncated or too long");
    return 0;
  }
  /// Most strings are short enough for two overlapping loads.
  [[gnu::always_inline]] static bool is_ascii(std::string_view text) {
    const auto both_ends = [text]<typename Word>(Word first) {
      Word last = 0;
      std::memcpy(&first, &text.front(), sizeof first);
      std::memcpy(&last, text.data() + text.size() - sizeof last, sizeof last);
      return ((first | last) & 0x8080808080808080U) == 0;
    };
    if (text.size() < 4) return text.empty() || ((text.front() | text[text.size() / 2] | text.back()) & 0x80) == 0;
    if (text.size() < 8) return both_ends(std::uint32_t{0});
    std::uint64_t middle = 0;
    for (std::size_t i = 8; i + 8 < text.size(); i += 8) {
      std::memcpy(&middle, text.data() + i, sizeof middle);
      if ((middle & 0x8080808080808080U) != 0) return false;
    }
    return both_ends(std::uint64_t{0});
  }
};

[[nodiscard]] inline std::int64_t from_zigzag(std::uint64_t bits) {
  return static_cast<std::int64_t>((bits >> 1U) ^ (0 - (bits & 1U)));
}
inline void append_varint(std::string& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7U) out += static_cast<char>(number | 0x80U);
  out += static_cast<char>(number);
}
inline void append_zigzag(std::string& out, std::int64_t number) {
  append_varint(out, (static_cast<std::uint64_t>(number) << 1U) ^ (number < 0 ? UINT64_MAX : 0));
}
template <typename Number>
void append_fixed(std::string& out, Number number) {
  out.append(reinterpret_cast<const char*>(&number), sizeof number);
}

}  // namespace varpulis::schema
