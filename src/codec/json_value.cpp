#include "codec/json_value.h"

#include <algorithm>
#include <string>

#include "codec/input.h"
#include "codec/json_scanner.h"

namespace varpulis::codec {
namespace {

data::Value scan_json(std::string_view text, bool accepts_any_depth) {
  // The scanner expects one line, with padding after it.
  std::string line;
  line.reserve(text.size() + Input::padding);
  line = text;
  std::ranges::replace(line, '\n', ' ');
  line.append(Input::padding, '\0');
  // The size of the text bounds the value, so strings and arrays need no limit.
  const EventLimits limits{.text_bytes_max = SIZE_MAX, .array_elements_max = SIZE_MAX};
  ReadCounts counts;
  JsonScanner scanner(limits, counts);
  scanner.at = line.data();
  scanner.skip_space();
  data::Value value;
  if (!scanner.value(value, 1)) return {};
  scanner.skip_space();
  const bool is_within_limits = counts.fields_dropped == 0 && (accepts_any_depth || counts.values_too_deep == 0);
  return scanner.at == line.data() + text.size() && is_within_limits ? value : data::Value();
}

bool begins_json_object(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && text[first] == '{';
}

}  // namespace

data::Value parse_json(std::string_view text) { return scan_json(text, false); }

data::Value json_object_in(std::string_view text) {
  return begins_json_object(text) ? parse_json(text) : data::Value();
}

data::Value json_object_outline(std::string_view text) {
  return begins_json_object(text) ? scan_json(text, true) : data::Value();
}

}  // namespace varpulis::codec
