// replace(text, from, to): all occurrences, from left to right.
#include "data/value_limits.h"
#include "functions/utf8.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value between_characters(std::string_view text, std::string_view to) {
  data::LimitedText result;
  for (std::size_t at = 0; result.append(to) && at < text.size();) {
    const std::size_t next = next_character(text, at);
    result.append(text.substr(at, next - at));
    at = next;
  }
  return result.finish();
}

Value call(Arguments arguments, const CallContext&) {
  for (const Value& argument : arguments) {
    if (argument.kind() != Kind::text) return {};
  }
  const std::string_view text = arguments[0].as_text();
  const std::string_view from = arguments[1].as_text();
  const std::string_view to = arguments[2].as_text();
  if (from.empty()) return between_characters(text, to);
  data::LimitedText result;
  std::size_t begin = 0;
  for (std::size_t found = text.find(from); found != std::string_view::npos; found = text.find(from, begin)) {
    if (!result.append(text.substr(begin, found - begin)) || !result.append(to)) break;
    begin = found + from.size();
  }
  result.append(text.substr(begin));
  return result.finish();
}

}  // namespace

FunctionDescriptor replace_function() {
  return {
      .name = "replace",
      .parameters = {{.name = "text", .summary = "The input string."},
                     {.name = "from", .summary = "The substring to replace."},
                     {.name = "to", .summary = "The replacement."}},
      .result = "string",
      .summary = "Replaces all occurrences of a substring.",
      .details =
          "Scans from left to right and does not rescan replacements. The empty string matches before every character "
          "and at the end. No "
          "value for anything but strings.",
      .example = "replace(\"a-b-c\", \"-\", \"+\")",
      .example_result = "a+b+c",
      .category = "text",
      .call = &call,
  };
}

}  // namespace varpulis::functions
