#include "formats/json/json_layout.h"

#include <algorithm>

#include "codec/json_scanner.h"
#include "codec/utf8.h"

namespace varpulis::codec {

bool JsonLayout::learn(std::string_view line, bool opens_data, LineValues& values) {
  static constexpr std::size_t behind_max = 16;
  if (!line.starts_with('{') || !line.ends_with('\n')) return false;
  const EventLimits limits;
  ReadCounts counts;
  JsonScanner scanner(limits, counts);
  members.clear();
  last_mark = 0;
  values.has_others = false;
  bool is_in_data = false, had_data = false;
  const char* const end = line.data() + line.size();
  const char* behind_value = line.data();  // or the beginning of the line
  scanner.at = line.data() + 1;
  for (;;) {
    scanner.skip_space();
    if (*scanner.at != '"') return false;
    const char* const name = scanner.at + 1;
    const char* const quote = find_text_end(name);
    if (quote[0] != '"' || quote[1] != ':') return false;
    scanner.at = quote + 2;
    scanner.skip_space();
    const char* const value = scanner.at;
    const std::string_view name_text(name, static_cast<std::size_t>(quote - name));
    const std::uint32_t mark = last_mark++;
    if (opens_data && !is_in_data && name_text == "data") {
      if (had_data || *value != '{') return false;
      is_in_data = had_data = true;
      ++scanner.at;
      continue;
    }
    const std::string_view before(behind_value, static_cast<std::size_t>(value - behind_value));
    const auto is_same = [&](const Member& member) { return member.is_in_data == is_in_data && member.name == name_text; };
    if (members.size() == LineValues::count_max || !is_ascii(before) || std::ranges::any_of(members, is_same)) return false;
    members.push_back({.before = ExpectedBytes(before),
                       .quote = static_cast<std::uint32_t>(quote - behind_value),
                       .mark = mark,
                       .name = std::string(name_text),
                       .is_in_data = is_in_data,
                       .use = {}});
    if (!scanner.skip_value()) return false;
    behind_value = scanner.at;
    const std::string_view text(value, behind_value);
    if (text.find("\":") != std::string_view::npos) return false;  // names within the value would be taken for members
    values.spans[members.size() - 1] = {.begin = value, .size = static_cast<std::uint32_t>(text.size()), .shape = shape_of(value, behind_value)};
    scanner.skip_space();
    if (*scanner.at == '}' && is_in_data) {
      is_in_data = false;
      ++scanner.at;
      scanner.skip_space();
    }
    if (*scanner.at == '}') break;
    if (*scanner.at++ != ',') return false;
  }
  const std::string_view rest(behind_value, static_cast<std::size_t>(end - behind_value));
  behind = ExpectedBytes(rest);
  return rest.size() <= behind_max && is_ascii(rest) && rest.find('\n') == rest.size() - 1;
}

}  // namespace varpulis::codec
