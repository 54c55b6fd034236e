#include "codec/json_value.h"

#include <algorithm>
#include <string>

#include "codec/input.h"
#include "codec/json_scanner.h"

namespace varpulis::codec {

data::Value parse_json(std::string_view text) {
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
  return scanner.at == line.data() + text.size() && counts.values_too_deep + counts.fields_dropped == 0 ? value
                                                                                                        : data::Value();
}

data::Value json_object_in(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && text[first] == '{' ? parse_json(text) : data::Value();
}

}  // namespace varpulis::codec
