#include "formats/evt/evt_layout.h"

#include <algorithm>

#include "codec/utf8.h"
#include "formats/evt/evt_text.h"

namespace varpulis::codec {
namespace {

bool is_blank(char c) { return c == ' ' || c == '\t'; }
const char* behind_blanks(const char* at) {
  while (is_blank(*at)) ++at;
  return at;
}

/// Nanoseconds; 0 for anything that is no unit.
std::int64_t offset_unit(std::string_view name) {
  if (name.empty()) return ns_per_ms;
  const auto* const unit = std::ranges::find(offset_units, name, &std::pair<std::string_view, std::int64_t>::first);
  return unit == std::end(offset_units) ? 0 : unit->second;
}

}  // namespace

bool EvtLayout::learn(std::string_view line) {
  static constexpr std::string_view no_name = "\n\"'\\,:(){}[]";  // characters that names are not learnt with
  if (!line.ends_with('\n')) return false;
  values.clear();
  const char* behind_value = line.data();  // or the beginning of the line
  const char* at = behind_value;
  const auto take = [&](std::string_view name, const char* begin) {
    const ValueSpan value = plain_value_at(begin);
    const std::string_view before(behind_value, begin);
    if (value.size == 0 || values.size() == LineValues::count_max || !is_ascii(before) || std::ranges::find(values, name, &Value::name) != values.end()) return false;
    values.push_back({.before = ExpectedBytes(before), .name = std::string(name)});
    at = behind_value = begin + value.size;
    return true;
  };
  const auto text_to = [&at, &line](char delimiter) {
    const char* const end = std::find(at, line.data() + line.size(), delimiter);
    return std::string_view(at, end);
  };

  if (*at == '@') {
    if (!take({}, at + 1)) return false;
    const char* const unit = at;
    while (!is_blank(*at) && *at != '\n') ++at;
    offset_unit_ns = offset_unit({unit, at});
    if (offset_unit_ns == 0) return false;
  }
  const std::string_view name_of_type = text_to('{');
  type = trimmed(name_of_type);
  if (type.find_first_of(no_name) != std::string::npos) return false;
  at = behind_blanks(name_of_type.end() + 1);
  while (*at != '}') {
    const std::string_view written = text_to(':');
    const std::string_view name = trimmed(written);
    if (name.empty() || name.find_first_of(no_name) != std::string::npos) return false;
    if (!take(name, behind_blanks(written.end() + 1))) return false;
    at = behind_blanks(at);
    if (*at == ',') at = behind_blanks(at + 1);
    else if (*at != '}') return false;
  }
  behind = ExpectedBytes({behind_value, line.data() + line.size()});
  return !values.empty() && is_ascii({behind_value, line.data() + line.size()});
}

}  // namespace varpulis::codec
