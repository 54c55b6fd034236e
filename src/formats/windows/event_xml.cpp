#include "formats/windows/event_xml.h"

#include <algorithm>
#include <charconv>

#include "codec/utf8.h"

namespace varpulis::formats::windows {
namespace {

std::optional<char32_t> referenced_character(std::string_view name) {
  static constexpr std::pair<std::string_view, char32_t> entities[] = {
      {"lt", U'<'}, {"gt", U'>'}, {"amp", U'&'}, {"quot", U'"'}, {"apos", U'\''}};
  for (const auto& [entity, character] : entities) {
    if (name == entity) return character;
  }
  if (!name.starts_with('#')) return std::nullopt;
  const bool is_hex = name.starts_with("#x");
  name.remove_prefix(is_hex ? 2 : 1);
  std::uint32_t code = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), code, is_hex ? 16 : 10);
  if (error != std::errc() || end != name.data() + name.size() || code > 0x10ffff || (code >= 0xd800 && code < 0xe000))
    return std::nullopt;
  return static_cast<char32_t>(code);
}

/// An ampersand that begins no known reference stays as it is.
void append_unescaped_xml(std::string& out, std::string_view text) {
  static constexpr std::size_t reference_bytes_max = 12;
  for (std::size_t at = text.find('&'); at != std::string_view::npos; at = text.find('&')) {
    out += text.substr(0, at);
    text.remove_prefix(at + 1);
    const std::size_t end = text.substr(0, reference_bytes_max).find(';');
    const auto character = end == std::string_view::npos ? std::nullopt : referenced_character(text.substr(0, end));
    codec::append_utf8(out, character.value_or(U'&'));
    if (character) text.remove_prefix(end + 1);
  }
  out += text;
}

class EventXmlReader {
 public:
  EventXmlReader(std::string_view xml, FlatEvent& event, codec::LogRecord& record)
      : rest_(xml), event_(event), record_(record) {}

  /// `section` is the name of the enclosing child of `Event`.
  bool element(std::string_view section, std::size_t depth) {
    static constexpr std::size_t depth_max = 32;
    if (depth > depth_max || !take("<")) return false;
    const std::string_view tag = name();
    std::string_view item = tag.substr(tag.rfind(':') + 1), text = rest_.substr(0, 0);
    if (depth == 1) section = item;
    if (tag.empty() || !attributes(section, depth, item)) return false;
    bool is_leaf = true;
    if (!take("/>")) {
      if (!take(">")) return false;
      for (text = characters(); !take("</"); characters()) {
        is_leaf = false;
        if (!element(section, depth + 1)) return false;
        if (event_.is_satisfied()) return true;
      }
      if (name() != tag || !take(">")) return false;
    }
    if (is_leaf && depth > 1) add_leaf(section, item, text);
    return true;
  }

 private:
  void add_leaf(std::string_view section, std::string_view item, std::string_view text) {
    if (section == "System") event_.set(system_field(item), text);
    else if (section != "RenderingInfo") event_.add_item(item, text);
    else if (item == "Message") event_.set(SystemField::message, text);
  }

  bool attributes(std::string_view section, std::size_t depth, std::string_view& item) {
    for (std::string_view key = name(); !key.empty(); key = name()) {
      if (!take("=")) return false;
      skip_blanks();
      if (!rest_.starts_with('"') && !rest_.starts_with('\'')) return false;
      const std::size_t end = rest_.find(rest_[0], 1);
      if (end == std::string_view::npos) return false;
      const std::string_view value = without_references(rest_.substr(1, end - 1), event_);
      rest_.remove_prefix(end + 1);
      if (section == "System") event_.set(system_field(key), value);
      else if (section == "EventData" && key == "Name") item = value;
      else if (section == "UserData" && depth > 1 && !key.starts_with("xmlns")) event_.add_item(key, value);
    }
    return true;
  }

  /// The text up to the next tag.
  std::string_view characters() {
    const std::string_view plain = take_before("<");
    if (!rest_.starts_with("<!")) return without_references(plain, event_);
    std::string text;
    append_unescaped_xml(text, plain);
    for (;;) {
      const bool is_comment = take("<!--");
      if (!is_comment && !take("<![CDATA[")) return record_.keep(std::move(text));
      const std::string_view end = is_comment ? "-->" : "]]>", content = take_before(end);
      if (take(end) && !is_comment) text += content;
      append_unescaped_xml(text, take_before("<"));
    }
  }

  static bool is_blank(char c) { return static_cast<unsigned char>(c) <= ' '; }
  void skip_blanks() {
    while (!rest_.empty() && is_blank(rest_[0])) rest_.remove_prefix(1);
  }
  std::string_view name() {
    skip_blanks();
    const auto ends = [](char c) { return is_blank(c) || c == '/' || c == '<' || c == '=' || c == '>'; };
    const std::string_view taken(rest_.begin(), std::ranges::find_if(rest_, ends));
    rest_.remove_prefix(taken.size());
    skip_blanks();
    return taken;
  }
  bool take(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }
  std::string_view take_before(std::string_view end) {
    const std::string_view taken = rest_.substr(0, rest_.find(end));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string_view rest_;
  FlatEvent& event_;
  codec::LogRecord& record_;
};

}  // namespace

std::string_view without_references(std::string_view raw, FlatEvent& event) {
  if (raw.find('&') == std::string_view::npos) return raw;
  std::string text;
  append_unescaped_xml(text, raw);
  return event.keep(std::move(text));
}

std::string_view read_event_xml(std::string_view xml, FlatEvent& event, codec::LogRecord& record) {
  if (!EventXmlReader(xml, event, record).element({}, 0)) return "the XML of the event is malformed or incomplete";
  return event.get(SystemField::event_id).empty() && !event.is_satisfied() ? "the event has no System/EventID" : "";
}

}  // namespace varpulis::formats::windows
