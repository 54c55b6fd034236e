#include "letters/letter.h"

#include <nlohmann/json.hpp>

#include "base/base64.h"
#include "codec/utf8.h"
#include "data/fingerprint.h"
#include "data/json_tree.h"
#include "data/text.h"

namespace varpulis::letters {
namespace {

constexpr std::string_view tag_begin = R"(, "tag": ")", tag_end = R"("})";

/// The beginning of a text, up to the end of a character.
std::string_view beginning(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return text;
  std::size_t end = bytes_max;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80U) --end;
  return text.substr(0, end);
}

void append_member(std::string& to, std::string_view name, std::string_view text) {
  to += fmt::format(", \"{}\": ", name);
  data::append_json_text(to, text);
}

}  // namespace

std::string id_of(std::string_view line) {
  constexpr std::size_t digits = 16;
  return data::fingerprint(line).substr(0, digits);
}

void add_tag(std::string& line, std::string_view tag) {
  line.pop_back();
  line.append(tag_begin).append(tag).append(tag_end);
}

std::string_view tag_of(std::string_view line) {
  if (!line.ends_with(tag_end)) return {};
  line.remove_suffix(tag_end.size());
  const std::size_t begin = line.rfind('"') + 1;
  return line.substr(0, begin).ends_with(tag_begin) ? line.substr(begin) : std::string_view();
}

Letter letter_of(std::string_view line) {
  Letter letter{.id = id_of(line)};
  const nlohmann::ordered_json json = data::ordered_json_tree(line);
  if (!json.is_object()) {
    letter.cause = "this entry is corrupt because a process exited while writing it";
    letter.record = line;
    letter.is_damaged = true;
    return letter;
  }
  const auto text = [&json](const char* name) {
    const auto member = json.find(name);
    return member != json.end() && member->is_string() ? member->get<std::string>() : std::string();
  };
  const auto number = [&json](const char* name) {
    const auto member = json.find(name);
    return member != json.end() && member->is_number_unsigned() ? member->get<std::uint64_t>() : 0;
  };
  letter.is_unique = !tag_of(line).empty();
  letter.timestamp = text("timestamp");
  letter.connector = text("connector");
  letter.target = text("target");
  letter.source = text("source");
  letter.line = number("line");
  letter.offset = number("offset");
  if (const auto from = json.find("from"); from != json.end() && from->is_object()) {
    letter.from = from->dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
    letter.input = from->value("connector", std::string());
  }
  letter.cause = text("cause");
  letter.record = json.contains("raw_base64") ? varpulis::from_base64(text("raw_base64")).value_or("") : text("raw");
  return letter;
}

std::string way_of(const Letter& letter) {
  if (letter.is_refused()) return fmt::format("to {}", letter.connector);
  if (!letter.from.empty()) {
    std::string way = fmt::format("from {}", letter.input);
    const nlohmann::ordered_json from = data::ordered_json_tree(letter.from);
    for (const auto& [name, value] : from.items()) {
      if (name == "connector" || value.is_structured()) continue;
      way += fmt::format(", {} {}", name.starts_with('_') ? name.substr(1) : name, value.is_string() ? value.get<std::string>() : value.dump());
    }
    return way;
  }
  if (letter.source.empty()) return "-";
  return letter.line > 0 ? fmt::format("from {}:{}", letter.source, letter.line) : fmt::format("from {}", letter.source);
}

std::string to_json(const Letter& letter, std::size_t record_bytes_max) {
  std::string out = fmt::format("{{\"id\": \"{}\"", letter.id);
  if (letter.timestamp.empty()) out += ", \"timestamp\": null";
  else append_member(out, "timestamp", letter.timestamp);
  append_member(out, "kind", letter.is_refused() ? "refused" : "unreadable");
  append_member(out, "connector", letter.is_refused() ? letter.connector : letter.input.empty() ? letter.source : letter.input);
  if (!letter.from.empty()) out += ", \"from\": " + letter.from;
  if (letter.line > 0) out += fmt::format(", \"line\": {}, \"offset\": {}", letter.line, letter.offset);
  append_member(out, "error", letter.cause);
  const bool is_whole = letter.record.size() <= record_bytes_max, is_text = codec::is_utf8(letter.record);
  const bool is_object = is_whole && is_text && letter.record.starts_with('{') && data::is_valid_json(letter.record);
  out += fmt::format(", \"event\": {}", is_object ? letter.record : "null");
  if (is_text) {
    append_member(out, "record", beginning(letter.record, record_bytes_max));
  } else {
    out += ", \"record_base64\": \"";
    append_base64(out, std::string_view(letter.record).substr(0, record_bytes_max));
    out += '"';
  }
  if (!is_whole) out += fmt::format(", \"truncated\": true, \"record_bytes\": {}", letter.record.size());
  return out + "}";
}

}  // namespace varpulis::letters
