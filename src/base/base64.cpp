#include "base/base64.h"

#include <algorithm>
#include <array>
#include <cstddef>

namespace varpulis {
namespace {

constexpr unsigned char no_digit = 0xff;

struct Base64Digits {
  std::string_view by_value;
  std::array<unsigned char, 256> values{};  // by character

  constexpr explicit Base64Digits(std::string_view digits) : by_value(digits) {
    values.fill(no_digit);
    for (unsigned char value = 0; value < 64; ++value) values[static_cast<unsigned char>(digits[value])] = value;
  }
};

const Base64Digits& digits_of(Base64Form::Alphabet alphabet) {
  static constexpr Base64Digits standard("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/");
  static constexpr Base64Digits url("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_");
  return alphabet == Base64Form::Alphabet::url ? url : standard;
}

bool accepts_padding(Base64Form form, std::size_t digits, std::size_t padding) {
  if (form.strictness == Base64Form::Strictness::lenient) return true;
  const bool fills_group = form.is_padded || form.strictness == Base64Form::Strictness::whole_groups;
  return padding == (fills_group ? (4 - digits % 4) % 4 : 0);
}

}  // namespace

bool is_base64_digit(char c, Base64Form::Alphabet alphabet) {
  return digits_of(alphabet).values[static_cast<unsigned char>(c)] != no_digit;
}

void append_base64(std::string& out, std::string_view bytes, Base64Form form) {
  const std::string_view digits = digits_of(form.alphabet).by_value;
  std::size_t at = out.size();
  out.append(form.is_padded ? (bytes.size() + 2) / 3 * 4 : (bytes.size() * 4 + 2) / 3, '=');
  for (std::size_t i = 0; i < bytes.size(); i += 3) {
    const std::size_t count = std::min<std::size_t>(3, bytes.size() - i);
    unsigned group = 0;
    for (std::size_t k = 0; k < 3; ++k) {
      group = group << 8U | (k < count ? static_cast<unsigned char>(bytes[i + k]) : 0U);
    }
    for (std::size_t k = 0; k <= count; ++k) out[at++] = digits[group >> (18 - 6 * k) & 63U];
  }
}

std::string to_base64(std::string_view bytes, Base64Form form) {
  std::string text;
  append_base64(text, bytes, form);
  return text;
}

std::optional<std::string> from_base64(std::string_view text, Base64Form form) {
  std::size_t padding = 0;
  for (; text.ends_with('='); ++padding) text.remove_suffix(1);
  if (text.size() % 4 == 1 || !accepts_padding(form, text.size(), padding)) return std::nullopt;
  const Base64Digits& digits = digits_of(form.alphabet);
  std::string bytes(text.size() * 3 / 4, '\0');
  std::size_t at = 0;
  unsigned group = 0;
  unsigned bits = 0;  // at the end of `group`, and in no byte yet
  for (const char c : text) {
    const unsigned value = digits.values[static_cast<unsigned char>(c)];
    if (value == no_digit) return std::nullopt;
    group = (group << 6U | value) & 0xffffU;
    bits += 6;
    if (bits < 8) continue;
    bits -= 8;
    bytes[at++] = static_cast<char>(group >> bits & 0xffU);
  }
  if (form.strictness == Base64Form::Strictness::exact && (group & ((1U << bits) - 1)) != 0) return std::nullopt;
  return bytes;
}

}  // namespace varpulis
