#include "formats/xml/xml_token.h"

#include <algorithm>

#include "codec/utf8.h"

namespace varpulis::formats {
namespace {

bool is_xml_name_start(char c) {
  return ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || c == '_' || static_cast<unsigned char>(c) >= 0x80;
}

std::size_t size_through(std::string_view text, std::string_view end, std::size_t from) {
  const std::size_t at = text.find(end, from);
  return at == std::string_view::npos ? at : at + end.size();
}

/// A damaged tag ends before the next one.
std::size_t xml_tag_size(std::string_view text) {
  char quote = 0;
  for (std::size_t i = 1; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '<') return i;
    if (c == '>' && quote == 0) return i + 1;
    if (c == quote) quote = 0;
    else if (quote == 0 && (c == '"' || c == '\'')) quote = c;
  }
  return std::string_view::npos;
}

std::size_t xml_doctype_size(std::string_view text) {
  bool is_in_subset = false;
  for (std::size_t i = 1; i < text.size();) {
    const char c = text[i];
    if (c == '>' && !is_in_subset) return i + 1;
    if (c == '[' || c == ']') is_in_subset = c == '[';
    if (c == '"' || c == '\'') i = size_through(text, text.substr(i, 1), i + 1);
    else if (text.substr(i).starts_with("<!--")) i = size_through(text, "-->", i + 4);
    else if (text.substr(i).starts_with("<?")) i = size_through(text, "?>", i + 2);
    else ++i;
  }
  return std::string_view::npos;
}

}  // namespace

bool is_data_attribute(std::string_view name) {
  return name != "xmlns" && !name.starts_with("xmlns:") && !name.ends_with(":schemaLocation") &&
         !name.ends_with(":noNamespaceSchemaLocation");
}

XmlToken take_xml_token(std::string_view& rest) {
  const auto take = [&rest](Markup kind, std::size_t size) {
    if (size == std::string_view::npos) return XmlToken();
    const XmlToken token{.kind = kind, .text = rest.substr(0, size)};
    rest.remove_prefix(size);
    return token;
  };
  const std::string_view unmarked = codec::without_byte_order_mark(rest);
  const std::size_t blanks = std::min(rest.find_first_not_of(xml_blanks, rest.size() - unmarked.size()), rest.size());
  if (blanks > 0) return take(Markup::ignored, blanks);
  if (rest.size() < 2 || rest[0] != '<') return take(Markup::characters, rest.find('<', 1));
  if (rest[1] == '/') return take(Markup::end, xml_tag_size(rest));
  if (is_xml_name_start(rest[1])) return take(Markup::start, xml_tag_size(rest));
  if (rest.starts_with("<!--")) return take(Markup::ignored, size_through(rest, "-->", 4));
  if (rest.starts_with("<![CDATA[")) return take(Markup::characters, size_through(rest, "]]>", 0));
  if (rest.starts_with("<!DOCTYPE")) return take(Markup::doctype, xml_doctype_size(rest));
  if (rest[1] != '?') return take(Markup::characters, rest.find('<', 1));
  const bool is_declaration = rest.starts_with("<?xml") && rest.substr(5, 1).find_first_of(xml_blanks) == 0;
  return take(is_declaration ? Markup::declaration : Markup::ignored, size_through(rest, "?>", 2));
}

XmlToken take_xml_tag(std::string_view& rest) {
  for (;;) {
    const XmlToken token = take_xml_token(rest);
    if (token.kind == Markup::incomplete || token.kind == Markup::start || token.kind == Markup::end) return token;
  }
}

}  // namespace varpulis::formats
