#include "base/json_text.h"

#include "base/code_point.h"

namespace varpulis {
namespace {

constexpr bool needs_json_escape(unsigned char c) { return c < 0x20 || c == '"' || c == '\\'; }

void append_numbered_escape(std::string& out, char32_t character) {
  constexpr std::string_view digits = "0123456789abcdef";
  out += "\\u";
  for (const unsigned shift : {12U, 8U, 4U, 0U}) out += digits[character >> shift & 15U];
}

inline void append_json_escape(std::string& out, unsigned char c) {
  switch (c) {
    case '"': out += "\\\""; break;
    case '\\': out += "\\\\"; break;
    case '\n': out += "\\n"; break;
    case '\t': out += "\\t"; break;
    case '\r': out += "\\r"; break;
    default: append_numbered_escape(out, c);
  }
}

/// first_code_point() also reads what is longer than it has to be, a surrogate, or beyond the last character.
bool is_well_formed(unsigned char first, CodePoint point) {
  switch (point.bytes) {
    case 1: return first < 0x80;
    case 2: return true;
    case 3: return point.value >= 0x800 && (point.value < 0xd800 || point.value > 0xdfff);
    default: return first < 0xf5 && point.value >= 0x10000 && point.value <= 0x10ffff;
  }
}

}  // namespace

void append_json_text(std::string& out, std::string_view text) {
  out += '"';
  std::size_t begin = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto c = static_cast<unsigned char>(text[i]);
    if (!needs_json_escape(c)) continue;
    out.append(text.substr(begin, i - begin));
    begin = i + 1;
    append_json_escape(out, c);
  }
  out.append(text.substr(begin));
  out += '"';
}

void append_json_text(std::string& out, std::string_view text, const JsonEscapes& escapes) {
  out += '"';
  while (!text.empty()) {
    const auto first = static_cast<unsigned char>(text.front());
    CodePoint point = first_code_point(text);
    std::string_view written = text.substr(0, point.bytes);
    if (escapes.replaces_malformed && !is_well_formed(first, point)) {
      point = {};
      written = "\xef\xbf\xbd";
    }
    const bool is_asked = escapes.is_escaped != nullptr && point.value <= 0xffff && escapes.is_escaped(point.value);
    if (is_asked || (first < 0x20 && !escapes.has_short_forms)) append_numbered_escape(out, point.value);
    else if (needs_json_escape(first)) append_json_escape(out, first);
    else out += written;
    text.remove_prefix(point.bytes);
  }
  out += '"';
}

}  // namespace varpulis
