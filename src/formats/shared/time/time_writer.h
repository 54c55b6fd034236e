#pragma once
#include <cstring>

#include "base/time.h"

namespace varpulis::codec {

/// Writes times as format_time() does. Remembers the text of the last second: times of one output mostly follow each other closely.
class TimeWriter {
 public:
  static constexpr int bytes_max = 32;
  /// Writes up to bytes_max bytes to `to` and returns their end.
  char* write(char* to, EventTime time) {
    std::int64_t within = 0;
    if (!has_second_ || __builtin_sub_overflow(time.ns, second_ns_, &within) || within < 0 || within >= ns_per_s) return write_anew(to, time);
    std::memcpy(to, second_, sizeof second_);
    return write_fraction(to + second_bytes, static_cast<std::uint32_t>(within));
  }

 private:
  static constexpr std::size_t second_bytes = 19;
  char* write_anew(char* to, EventTime time);
  static char* write_fraction(char* to, std::uint32_t ns) {
    const std::uint32_t ms = ns / 1'000'000;
    if (ms == 0 || ms * 1'000'000 != ns) return write_any_fraction(to, ns);
    to[0] = '.';
    to[1] = static_cast<char>('0' + ms / 100);
    to[2] = static_cast<char>('0' + ms / 10 % 10);
    to[3] = static_cast<char>('0' + ms % 10);
    to[4] = 'Z';
    return to + 5;
  }
  static char* write_any_fraction(char* to, std::uint32_t ns);

  char second_[24] = {};  // "2024-02-29T12:00:05"; as many bytes as are copied quickly
  std::int64_t second_ns_ = 0;
  bool has_second_ = false;
};

}  // namespace varpulis::codec
