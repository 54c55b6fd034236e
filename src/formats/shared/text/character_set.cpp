#include "formats/shared/text/character_set.h"

#include <algorithm>

#include "codec/utf8.h"

namespace varpulis::codec {

bool append_windows_1252(std::string& out, std::string_view text) {
  // 0x80 to 0x9f, by the table of the Unicode consortium; 0: not in use. From 0xa0 on bytes are code points.
  static constexpr char16_t high_controls[32] = {
      0x20ac, 0,      0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021, 0x02c6, 0x2030, 0x0160, 0x2039, 0x0152, 0, 0x017d, 0,
      0,      0x2018, 0x2019, 0x201c, 0x201d, 0x2022, 0x2013, 0x2014, 0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0, 0x017e, 0x0178};
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x80) {
      out += c;
      continue;
    }
    const char32_t code_point = byte < 0xa0 ? high_controls[byte - 0x80] : byte;
    if (code_point == 0) return false;
    append_utf8(out, code_point);
  }
  return true;
}

namespace {

/// The word with the first character beyond ASCII.
std::string_view odd_word(std::string_view text) {
  static constexpr std::string_view ends = " \t,;|\"'(){}[]<>=";
  const auto odd = std::ranges::find_if(text, [](char c) { return static_cast<unsigned char>(c) >= 0x80; });
  const auto place = static_cast<std::size_t>(odd - text.begin());
  const std::size_t before = text.substr(0, place).find_last_of(ends);
  const std::size_t begin = before == std::string_view::npos ? 0 : before + 1;
  return text.substr(begin, std::min(text.find_first_of(ends, place), text.size()) - begin);
}

}  // namespace

bool CharacterSet::convert(std::string_view text) {
  converted_.clear();
  for (std::size_t i = 0; i < text.size();) {
    // Records may come from several programs: what is a character of UTF-8 stays one.
    const auto first = static_cast<unsigned char>(text[i]);
    const std::string_view character = text.substr(i, first < 0xc0 ? 1U : first < 0xe0 ? 2U : first < 0xf0 ? 3U : 4U);
    if (character.size() > 1 && codec::is_utf8(character)) converted_ += character;
    else if (!append_windows_1252(converted_, text.substr(i, 1))) return false;
    i += character.size() > 1 && codec::is_utf8(character) ? character.size() : 1;
  }
  return true;
}

bool CharacterSet::to_utf8(std::string_view& text, std::uint64_t line) {
  if (codec::is_utf8(text)) {
    is_utf8_ = is_utf8_ || !converts_;
    return true;
  }
  if (is_utf8_ || options_.counts_like_0_1) return false;
  if (!convert(text)) return false;
  converts_ = true;
  text = copier_.copy({.time = {}, .body = converted_}).body;
  static constexpr std::string_view topic = "characters";
  if (faults_.wants(topic)) {
    faults_.tell(topic,
                 fmt::format("{}, line {}: `{}` is not valid UTF-8 and is read as Windows-1252. Hint: if strings look "
                             "wrong, specify --encoding "
                             "NAME",
                             faults_.source(), line, excerpt(odd_word(text))),
                 Severity::note);
  }
  return true;
}

}  // namespace varpulis::codec
