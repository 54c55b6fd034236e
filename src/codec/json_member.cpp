#include "codec/json_member.h"

#include "data/any_case.h"

namespace varpulis::codec {

const char* JsonMembers::member(const char* object, std::string_view name) {
  if (*object != '{') return nullptr;
  const char* found = nullptr;  // of several the last one counts
  std::string spelling;         // of the best match of a marked name
  scanner_.at = object + 1;
  for (scanner_.skip_space(); *scanner_.at == '"'; scanner_.skip_space()) {
    ++scanner_.at;
    JsonScanner::Text key;
    if (!scanner_.text(key)) return nullptr;
    const bool is_wanted =
        data::name_matches(name, key.view) && (spelling.empty() || !data::is_better_spelling(name, spelling, key.view));
    if (is_wanted && data::is_any_case(name)) spelling = key.view;
    scanner_.skip_space();
    if (*scanner_.at != ':') return found;
    ++scanner_.at;
    scanner_.skip_space();
    if (is_wanted) found = scanner_.at;
    if (!scanner_.skip_value()) return found;  // the text was cut off
    scanner_.skip_space();
    if (*scanner_.at != ',') break;
    ++scanner_.at;
  }
  return found;
}

const char* JsonMembers::find(const char* object, std::string_view path) {
  if (const char* const value = member(object, path)) return value;
  for (std::size_t dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.', dot + 1)) {
    const char* const inner = member(object, path.substr(0, dot));
    if (inner == nullptr) continue;
    if (const char* const value = find(inner, path.substr(dot + 1))) return value;
  }
  return nullptr;
}

bool JsonMembers::append_text(const char* value, std::string& to) {
  if (*value == '"') {
    scanner_.at = value + 1;
    JsonScanner::Text text;
    if (!scanner_.text(text)) return false;
    to += text.view;
    return true;
  }
  if (*value == '-' || is_digit(*value)) {
    Number number;
    const char* const end = read_number(value, number);
    if (end != nullptr) to.append(value, end);
    return end != nullptr;
  }
  // {"value": "/Date(1772442000000)/", ...} of PowerShell, {"#attributes": {"SystemTime": ...}} of event log exports, {"$date": ...} of MongoDB.
  static constexpr std::string_view names[] = {"value", "SystemTime", "@SystemTime", "#attributes", "$date", "$numberLong"};
  for (const std::string_view name : names) {
    if (const char* const inner = member(value, name)) return append_text(inner, to);
  }
  return false;
}

}  // namespace varpulis::codec
