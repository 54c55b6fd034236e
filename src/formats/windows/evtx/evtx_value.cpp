#include "formats/windows/evtx/evtx_value.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>

#include "codec/utf8.h"
#include "formats/shared/text/character_set.h"
#include "formats/windows/evtx/evtx_bytes.h"

namespace varpulis::formats::windows {
namespace {

constexpr char32_t evtx_replacement = 0xfffd;

char* put_literal(char* out, std::string_view text) { return std::ranges::copy(text, out).out; }

/// Converts eight units at a time. False: they are too few, or one of them is NUL or not ASCII.
bool narrow_ascii_units(char* out, std::string_view bytes) {
  using Units [[gnu::vector_size(16)]] = std::uint16_t;
  using Narrow [[gnu::vector_size(8)]] = std::uint8_t;
  if (bytes.size() < sizeof(Units)) return false;
  Units seen{};
  const auto convert = [&](std::size_t at) {
    Units units;
    std::memcpy(&units, bytes.data() + at, sizeof units);
    seen |= units | (units - 1);
    const Narrow narrow = __builtin_convertvector(units, Narrow);
    std::memcpy(out + at / 2, &narrow, sizeof narrow);
  };
  const std::size_t last = bytes.size() - sizeof(Units);
  for (std::size_t at = 0; at < last; at += sizeof(Units)) convert(at);
  convert(last);
  const auto halves = std::bit_cast<std::array<std::uint64_t, 2>>(seen);
  return ((halves[0] | halves[1]) & 0xff80'ff80'ff80'ff80U) == 0;
}

/// Advances `at` to the second unit of a surrogate pair.
[[gnu::noinline]] char* put_wide_character(char* out, std::string_view bytes, std::size_t& at) {
  char32_t code = evtx_number<char16_t>(bytes, at);
  if (at == 0 && code == 0xfeff) return out;
  if (code >= 0xd800 && code < 0xe000) {
    const char32_t low = at + 2 < bytes.size() ? evtx_number<char16_t>(bytes, at + 2) : u'\0';
    const bool is_pair = code < 0xdc00 && low >= 0xdc00 && low < 0xe000;
    code = is_pair ? 0x10000 + ((code - 0xd800) << 10U) + (low - 0xdc00) : evtx_replacement;
    if (is_pair) at += 2;
  }
  std::string encoded;
  codec::append_utf8(encoded, code);
  return put_literal(out, encoded);
}

char* put_utf16(char* out, std::string_view bytes) {
  if (bytes.size() % 2 != 0) return nullptr;
  if (evtx_number<char16_t>(bytes, bytes.size() - 2) == 0) bytes.remove_suffix(2);
  if (narrow_ascii_units(out, bytes)) return out + bytes.size() / 2;
  for (std::size_t at = 0; at < bytes.size(); at += 2) {
    const auto unit = evtx_number<char16_t>(bytes, at);
    if (unit == 0) break;
    if (unit < 0x80) *out++ = static_cast<char>(unit);
    else out = put_wide_character(out, bytes, at);
  }
  return out;
}

/// A log does not name its code page.
char* put_ansi(char* out, std::string_view bytes) {
  bytes = bytes.substr(0, bytes.find('\0'));
  if (codec::is_ascii(bytes)) return put_literal(out, bytes);
  for (const char& byte : bytes) {
    std::string encoded;
    if (!codec::append_windows_1252(encoded, {&byte, 1})) codec::append_utf8(encoded, evtx_replacement);
    out = put_literal(out, encoded);
  }
  return out;
}

template <int Base = 10>
char* put_digits(char* out, auto number) {
  return std::to_chars(out, out + 20, number, Base).ptr;
}

/// Providers do not always write the width that the type declares, so the size decides.
char* put_integer_value(char* out, const EvtxValue& value) {
  std::uint64_t bits = 0;
  switch (value.bytes.size()) {
    case 1: bits = evtx_number<std::uint8_t>(value.bytes); break;
    case 2: bits = evtx_number<std::uint16_t>(value.bytes); break;
    case 4: bits = evtx_number<std::uint32_t>(value.bytes); break;
    case 8: bits = evtx_number<std::uint64_t>(value.bytes); break;
    default: return nullptr;
  }
  const std::size_t unused = 64 - 8 * value.bytes.size();
  switch (value.type) {
    case EvtxType::int8:
    case EvtxType::int16:
    case EvtxType::int32:
    case EvtxType::int64: return put_digits(out, static_cast<std::int64_t>(bits << unused) >> unused);
    case EvtxType::uint8:
    case EvtxType::uint16:
    case EvtxType::uint32:
    case EvtxType::uint64:
    case EvtxType::size:
    case EvtxType::handle: return put_digits(out, bits);
    case EvtxType::hex32:
    case EvtxType::hex64: return put_digits<16>(put_literal(out, "0x"), bits);
    case EvtxType::boolean: return put_literal(out, bits != 0 ? "true" : "false");
    default: return nullptr;
  }
}

/// `1.500000e+000`
char* put_real_value(char* out, std::string_view bytes) {
  if (bytes.size() != sizeof(float) && bytes.size() != sizeof(double)) return nullptr;
  const double real = bytes.size() == sizeof(float) ? double{evtx_number<float>(bytes)} : evtx_number<double>(bytes);
  if (std::isnan(real)) return put_literal(out, "NaN");
  if (std::isinf(real)) return put_literal(out, real < 0 ? "-Inf" : "Inf");
  std::string text = fmt::format("{:e}", real);
  if (text[text.size() - 4] == 'e') text.insert(text.size() - 2, 1, '0');
  return put_literal(out, text);
}

char* put_hex_byte(char* out, char byte) {
  static constexpr auto pairs = [] {
    constexpr std::string_view digits = "0123456789ABCDEF";
    std::array<std::array<char, 2>, 256> all{};
    for (std::size_t i = 0; i < all.size(); ++i) all[i] = {digits[i / 16], digits[i % 16]};
    return all;
  }();
  std::memcpy(out, pairs[static_cast<unsigned char>(byte)].data(), 2);
  return out + 2;
}

char* put_guid(char* out, std::string_view bytes) {
  static constexpr std::uint8_t places[] = {7, 5, 3, 1, 12, 10, 17, 15, 20, 22, 25, 27, 29, 31, 33, 35};
  if (bytes.size() != std::size(places)) return nullptr;
  char* const end = put_literal(out, "{00000000-0000-0000-0000-000000000000}");
  for (std::size_t i = 0; i < std::size(places); ++i) put_hex_byte(out + places[i], bytes[i]);
  return end;
}

std::size_t sid_bytes(std::string_view bytes) {
  return 8 + (bytes.size() < 2 ? 0 : 4 * std::size_t{evtx_number<std::uint8_t>(bytes, 1)});
}

char* put_sid(char* out, std::string_view bytes) {
  const std::size_t size = sid_bytes(bytes);
  if (bytes.size() < size) return nullptr;
  std::uint64_t authority = 0;
  for (const char byte : bytes.substr(2, 6)) authority = authority << 8U | static_cast<unsigned char>(byte);
  out = put_digits(put_literal(out, "S-"), unsigned{evtx_number<std::uint8_t>(bytes)});
  out = put_digits(put_literal(out, "-"), authority);
  for (std::size_t at = 8; at < size; at += 4) out = put_digits(put_literal(out, "-"), evtx_number(bytes, at));
  return out;
}

template <int Width>
char* put_time_part(char* out, std::uint64_t number, std::string_view suffix) {
  for (int i = Width - 1; i >= 0; --i, number /= 10) out[i] = static_cast<char>('0' + number % 10);
  return put_literal(out + Width, suffix);
}

char* put_file_time(char* out, std::string_view bytes) {
  static constexpr std::uint64_t ticks_per_second = 10'000'000, ticks_at_year_10000 = 2'650'467'744'000'000'000;
  static constexpr std::chrono::sys_days origin = std::chrono::year(1601) / 1 / 1;
  if (bytes.size() != sizeof(std::uint64_t)) return nullptr;
  const auto ticks = evtx_number<std::uint64_t>(bytes);
  if (ticks >= ticks_at_year_10000)
    return fmt::format_to(out, "({:#010x} {:#010x})", evtx_number(bytes, 4), evtx_number(bytes));
  const std::uint64_t seconds = ticks / ticks_per_second;
  const std::chrono::year_month_day date(origin + std::chrono::days(static_cast<int>(seconds / 86400)));
  out = put_time_part<4>(out, static_cast<unsigned>(static_cast<int>(date.year())), "-");
  out = put_time_part<2>(out, static_cast<unsigned>(date.month()), "-");
  out = put_time_part<2>(out, static_cast<unsigned>(date.day()), "T");
  out = put_time_part<2>(out, seconds / 3600 % 24, ":");
  out = put_time_part<2>(out, seconds / 60 % 60, ":");
  out = put_time_part<2>(out, seconds % 60, ".");
  return put_time_part<7>(out, ticks % ticks_per_second, "00Z");
}

char* put_system_time(char* out, std::string_view bytes) {
  using Parts = std::array<std::uint16_t, 8>;
  if (bytes.size() != sizeof(Parts)) return nullptr;
  const auto [year, month, weekday, day, hour, minute, second, milli] = evtx_number<Parts>(bytes);
  const bool is_date = year <= 9999 && month <= 12 && day <= 31 && (std::chrono::year(year) / month / day).ok();
  if (is_date && hour < 24 && minute < 60 && second < 60 && milli < 1000)
    return fmt::format_to(out, "{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z", year, month, day, hour, minute, second,
                          milli);
  return fmt::format_to(out, "({:#06x} {:#06x} {:#06x} {:#06x} {:#06x} {:#06x} {:#06x} {:#06x})", year, month, weekday,
                        day, hour, minute, second, milli);
}

/// Not inlined, so that strings, which are most values, do not pay for its stack frame.
[[gnu::noinline]] char* put_other_value(char* out, const EvtxValue& value) {
  switch (value.type) {
    case EvtxType::null: return out;
    case EvtxType::ansi_string: return put_ansi(out, value.bytes);
    case EvtxType::real32:
    case EvtxType::real64: return put_real_value(out, value.bytes);
    case EvtxType::guid: return put_guid(out, value.bytes);
    case EvtxType::file_time: return put_file_time(out, value.bytes);
    case EvtxType::system_time: return put_system_time(out, value.bytes);
    case EvtxType::sid: return put_sid(out, value.bytes);
    case EvtxType::binary:
      for (const char byte : value.bytes) out = put_hex_byte(out, byte);
      return out;
    default: return put_integer_value(out, value);
  }
}

std::size_t first_element_bytes(EvtxType type, std::string_view bytes) {
  switch (type) {
    case EvtxType::string:
      for (std::size_t at = 0; at + 2 <= bytes.size(); at += 2) {
        if (evtx_number<char16_t>(bytes, at) == 0) return at + 2;
      }
      return bytes.size();
    case EvtxType::ansi_string: return std::min(bytes.find('\0'), bytes.size()) + 1;
    case EvtxType::sid: return sid_bytes(bytes);
    case EvtxType::int8:
    case EvtxType::uint8: return 1;
    case EvtxType::int16:
    case EvtxType::uint16: return 2;
    case EvtxType::int32:
    case EvtxType::uint32:
    case EvtxType::real32:
    case EvtxType::boolean:
    case EvtxType::hex32: return 4;
    case EvtxType::int64:
    case EvtxType::uint64:
    case EvtxType::real64:
    case EvtxType::file_time:
    case EvtxType::hex64: return 8;
    case EvtxType::guid:
    case EvtxType::system_time: return 16;
    default: return bytes.size();
  }
}

}  // namespace

EvtxValue EvtxValue::take_element() {
  static constexpr auto flag = static_cast<unsigned>(EvtxType::array);
  // Only the length tells the width of sizes, and it changes as elements are taken.
  if (static_cast<unsigned>(type) == flag + static_cast<unsigned>(EvtxType::size))
    type = static_cast<EvtxType>(flag +
                                 static_cast<unsigned>(bytes.size() % 8 == 0 ? EvtxType::uint64 : EvtxType::uint32));
  const auto single = static_cast<EvtxType>(static_cast<unsigned>(type) - flag);
  const EvtxValue element{.type = single, .bytes = bytes.substr(0, first_element_bytes(single, bytes))};
  bytes.remove_prefix(element.bytes.size());
  return element;
}

char* write_evtx_value(char* out, const EvtxValue& value) {
  if (value.bytes.empty()) return out;
  const bool is_string = value.type == EvtxType::string || value.type == EvtxType::xml;
  return is_string ? put_utf16(out, value.bytes) : put_other_value(out, value);
}

}  // namespace varpulis::formats::windows
