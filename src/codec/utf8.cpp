#include "codec/utf8.h"

#include "codec/utf8_validator.h"

namespace varpulis::codec {

bool is_ascii(std::string_view text) {
  std::uint64_t all = 0;
  std::size_t i = 0;
  for (; i + 32 <= text.size(); i += 32) {  // in blocks, which compilers make vectors of
    std::uint64_t words[4];
    std::memcpy(words, text.data() + i, sizeof words);
    all |= (words[0] | words[1]) | (words[2] | words[3]);
  }
  for (; i + 8 <= text.size(); i += 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, text.data() + i, 8);
    all |= word;
  }
  for (; i < text.size(); ++i) all |= static_cast<unsigned char>(text[i]);
  return (all & 0x8080808080808080U) == 0;
}

namespace {

bool is_utf8_scalar(std::string_view text) {
  const auto byte = [&text](std::size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U; };
  const auto continues = [&byte](std::size_t i) { return (byte(i) & 0xc0U) == 0x80U; };
  for (std::size_t i = 0; i < text.size();) {
    const unsigned first = byte(i);
    const unsigned second = byte(i + 1);
    if (first < 0x80) {
      i += 1;
    } else if (first >= 0xc2 && first <= 0xdf && continues(i + 1)) {
      i += 2;
    } else if (first >= 0xe0 && first <= 0xef && continues(i + 1) && continues(i + 2) &&
               !(first == 0xe0 && second < 0xa0) && !(first == 0xed && second > 0x9f)) {
      i += 3;
    } else if (first >= 0xf0 && first <= 0xf4 && continues(i + 1) && continues(i + 2) && continues(i + 3) &&
               !(first == 0xf0 && second < 0x90) && !(first == 0xf4 && second > 0x8f)) {
      i += 4;
    } else {
      return false;
    }
  }
  return true;
}

#ifdef VARPULIS_WIDE
[[VARPULIS_WIDE]] bool is_utf8_vectorized(std::string_view text) {
  constexpr std::size_t step = wide::Utf8Validator::block_bytes;
  wide::Utf8Validator validator;
  for (; text.size() >= step; text.remove_prefix(step)) validator.add(&text.front());
  char tail[step] = {};  // the zeros expose a truncated last character
  std::memcpy(tail, text.data(), text.size());
  validator.add(tail);
  return validator.is_valid();
}
#endif

}  // namespace

bool is_utf8(std::string_view text) {
#ifdef VARPULIS_WIDE
  constexpr std::size_t vectorized_bytes_min = 16;
  if (text.size() >= vectorized_bytes_min && wide::is_supported()) return is_utf8_vectorized(text);
#endif
  return is_ascii(text) || is_utf8_scalar(text);
}

std::string_view without_byte_order_mark(std::string_view text) {
  static constexpr std::string_view mark = "\xef\xbb\xbf";
  return text.starts_with(mark) ? text.substr(mark.size()) : text;
}

std::string_view utf8_prefix(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return text;
  std::size_t size = bytes_max;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xc0U) == 0x80U) --size;
  return text.substr(0, size);
}

std::size_t character_count(std::string_view text) {
  return static_cast<std::size_t>(
      std::ranges::count_if(text, [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; }));
}

void append_utf8(std::string& out, char32_t code_point) {
  const auto put = [&out](char32_t byte) { out += static_cast<char>(byte); };
  if (code_point < 0x80) {
    put(code_point);
  } else if (code_point < 0x800) {
    put(0xc0U | code_point >> 6U);
    put(0x80U | (code_point & 0x3fU));
  } else if (code_point < 0x10000) {
    put(0xe0U | code_point >> 12U);
    put(0x80U | (code_point >> 6U & 0x3fU));
    put(0x80U | (code_point & 0x3fU));
  } else {
    put(0xf0U | code_point >> 18U);
    put(0x80U | (code_point >> 12U & 0x3fU));
    put(0x80U | (code_point >> 6U & 0x3fU));
    put(0x80U | (code_point & 0x3fU));
  }
}

}  // namespace varpulis::codec
