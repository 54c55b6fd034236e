#include "formats/json/event_list.h"

#include <algorithm>

#include "codec/padding.h"
#include "formats/json/json_list.h"

namespace varpulis::codec {

std::string event_list_of(std::string_view object, const DecodeOptions& options) {
  std::string line(object);
  std::ranges::replace(line, '\n', ' ');
  pad(line);
  std::string list = only_list_of(line, !options.has_legacy_rules);
  if (list.empty()) return {};
  const auto is_read = [&options](const std::string& name) {
    return std::ranges::find(options.names_read, name) != options.names_read.end();
  };
  JsonMembers members;
  for (const std::string_view name : {"event_type", "_event_type", "type"}) {
    std::string type;
    const char* const value = options.ignores_type_members ? nullptr : members.find(line.data(), name);
    if (value == nullptr || !members.append_text(value, type)) continue;
    if (name != "type" || is_read(type)) return {};
  }
  if (!is_read(list)) return list;
  if (options.has_legacy_rules || members.member(line.data(), "EventID") != nullptr) return {};
  // The program uses the name of the list. It means a field of the elements if they have one, or if the document cannot be an event.
  const char* const elements = members.member(line.data(), list);
  if (elements == nullptr) return {};
  const std::size_t first_element = line.find('{', static_cast<std::size_t>(elements - line.data()));
  const bool is_in_elements =
      first_element != std::string::npos && members.member(line.data() + first_element, list) != nullptr;
  return is_in_elements || options.event_type.empty() ? list : std::string();
}

}  // namespace varpulis::codec
