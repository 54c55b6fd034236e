// A tolerant XML tokenizer for finding records. It validates nothing and accepts incomplete input.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace varpulis::formats {

inline constexpr std::string_view xml_blanks = " \t\r\n";

inline std::string_view local_name(std::string_view name) { return name.substr(name.rfind(':') + 1); }

/// False for namespace declarations and schema locations.
bool is_data_attribute(std::string_view name);

struct XmlToken {
  enum class Kind : std::uint8_t { incomplete, ignored, characters, declaration, doctype, start, end };
  Kind kind = Kind::incomplete;
  std::string_view text = {};

  /// Of a tag, without its prefix.
  [[nodiscard]] std::string_view name() const {
    if (text.empty()) return {};  // Expat also reads UTF-16, in which we find no tag
    const std::string_view rest = text.substr(kind == Kind::end ? 2 : 1);
    return local_name(rest.substr(0, rest.find_first_of(" \t\r\n/>")));
  }
  [[nodiscard]] bool closes() const { return kind == Kind::end || (kind == Kind::start && text.ends_with("/>")); }

  /// The raw value of the first attribute whose name is accepted.
  [[nodiscard]] std::optional<std::string_view> attribute(bool (*accepts)(std::string_view)) const {
    for (std::string_view rest = text;;) {
      const std::size_t open = rest.find_first_of("\"'");
      const std::size_t close = open == std::string_view::npos ? open : rest.find(rest[open], open + 1);
      if (close == std::string_view::npos) return std::nullopt;
      const std::string_view key = rest.substr(0, rest.substr(0, open).find_last_not_of("= \t\r\n") + 1);
      if (accepts(key.substr(key.find_last_of(xml_blanks) + 1))) return rest.substr(open + 1, close - open - 1);
      rest.remove_prefix(close + 1);
    }
  }
  [[nodiscard]] bool has_attributes() const { return attribute(&is_data_attribute).has_value(); }
};
using Markup = XmlToken::Kind;

/// Removes the next token from `rest`, unless it is incomplete.
XmlToken take_xml_token(std::string_view& rest);

/// The next start or end tag.
XmlToken take_xml_tag(std::string_view& rest);

}  // namespace varpulis::formats
