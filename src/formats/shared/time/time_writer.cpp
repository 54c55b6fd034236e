#include "formats/shared/time/time_writer.h"

#include <cstring>

namespace varpulis::codec {
namespace {

char* write_digits(char* to, std::uint64_t value, int digits) {
  for (int i = digits - 1; i >= 0; --i, value /= 10) to[i] = static_cast<char>('0' + value % 10);
  return to + digits;
}

}  // namespace

char* TimeWriter::write_anew(char* to, EventTime time) {
  std::int64_t within = time.ns % ns_per_s;
  if (within < 0) within += ns_per_s;
  const std::string text = format_time(time);
  std::memcpy(second_, text.data(), second_bytes);
  // The first second that 64-bit nanoseconds reach begins before them.
  has_second_ = !__builtin_sub_overflow(time.ns, within, &second_ns_);
  std::memcpy(to, second_, sizeof second_);
  return write_fraction(to + second_bytes, static_cast<std::uint32_t>(within));
}

char* TimeWriter::write_any_fraction(char* to, std::uint32_t ns) {
  if (ns != 0) {
    *to++ = '.';
    if (ns % 1'000 == 0) to = write_digits(to, ns / 1'000, 6);
    else to = write_digits(to, ns, 9);
  }
  *to++ = 'Z';
  return to;
}

}  // namespace varpulis::codec
