#pragma once
#include <cstring>
#include <string_view>

#include "base/time.h"
#include "formats/shared/text/value_span.h"

namespace varpulis::codec {

/// Reads times like `2024-02-29T12:00:05.250Z` that are of the same minute as one that TimeReader has read.
class MinuteTimes {
 public:
  /// False: the text is of another minute or another form. Eight bytes behind it can be read.
  [[nodiscard, gnu::always_inline]] bool read(std::string_view text, EventTime& time) const {
    std::int64_t within = 0;
    if (!has_minute_ || !read_seconds(text, within) || std::memcmp(text.data(), minute_, sizeof minute_) != 0) {
      return false;
    }
    return !__builtin_add_overflow(minute_ns_, within, &time.ns);
  }

  /// `text` is `time`, where the user has named no format.
  void note(std::string_view text, EventTime time) {
    static constexpr std::string_view form = "0000-00-00T00:00";
    const auto fits = [](char wanted, char found) { return wanted == '0' ? is_digit(found) : found == wanted; };
    std::int64_t within = 0;
    has_minute_ = read_seconds(text, within) && std::equal(form.begin(), form.end(), text.begin(), fits) &&
                  text.substr(form.find('T') + 1, 2) < "24" && !__builtin_sub_overflow(time.ns, within, &minute_ns_);
    if (has_minute_) std::memcpy(minute_, text.data(), sizeof minute_);
  }

 private:
  static constexpr std::size_t minute_bytes = 16, second_bytes = 19;

  /// What follows the minute: `:05Z`, or that with a fraction of up to nine digits.
  [[nodiscard, gnu::always_inline]] static bool read_seconds(std::string_view text, std::int64_t& ns) {
    if (text.size() <= second_bytes || text.back() != 'Z' || text[minute_bytes] != ':') return false;
    const auto tens = static_cast<unsigned char>(text[minute_bytes + 1] - '0');
    const auto ones = static_cast<unsigned char>(text[minute_bytes + 2] - '0');
    if (tens > 5 || ones > 9) return false;
    ns = (tens * 10 + ones) * ns_per_s;
    if (text.size() == second_bytes + 1) return true;
    const std::size_t digits = text.size() - second_bytes - 2;
    return text[second_bytes] == '.' && add_fraction(text.data() + second_bytes + 1, digits, ns);
  }

  [[nodiscard, gnu::always_inline]] static bool add_fraction(const char* at, std::size_t digits, std::int64_t& ns) {
    if (std::endian::native != std::endian::little || digits == 0 || digits > 9) return false;
    std::uint64_t word = detail::load8(at) ^ 0x3030303030303030U;
    if (digits < 8) word &= (std::uint64_t{1} << (8 * digits)) - 1;
    if (((word | (word + 0x0606060606060606U)) & 0xf0f0f0f0f0f0f0f0U) != 0) return false;  // some byte is above 9
    ns += static_cast<std::int64_t>(detail::eight_digits(word)) * 10;
    if (digits < 9) return true;
    ns += at[8] - '0';
    return is_digit(at[8]);
  }

  char minute_[minute_bytes] = {};
  std::int64_t minute_ns_ = 0;
  bool has_minute_ = false;
};

}  // namespace varpulis::codec
