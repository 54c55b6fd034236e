// substring(text, start[, end]): characters by position.
#include "functions/utf8.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::text) return {};
  for (const Value& bound : arguments.subspan(1)) {
    if (bound.kind() != Kind::integer) return {};
  }
  const std::string_view text = arguments[0].as_text();
  const std::int64_t start = std::max<std::int64_t>(arguments[1].as_integer(), 0);
  const std::int64_t end = arguments.size() > 2 ? arguments[2].as_integer() : std::numeric_limits<std::int64_t>::max();
  std::size_t at = 0;
  std::int64_t position = 0;
  for (; position < start && at < text.size(); ++position) at = next_character(text, at);
  const std::size_t begin = at;
  for (; position < end && at < text.size(); ++position) at = next_character(text, at);
  return Value::text(text.substr(begin, at - begin));
}

}  // namespace

FunctionDescriptor substring_function() {
  return {
      .name = "substring",
      .parameters = {{.name = "text", .summary = "A string."},
                     {.name = "start", .summary = "The zero-based position of the first character."},
                     {.name = "end",
                      .required = false,
                      .summary = "The position after the last character. Default: the end of the string."}},
      .result = "string",
      .summary = "The characters of a string from start (inclusive) to end (exclusive).",
      .details =
          "Positions outside the string are clamped. The result is empty if end is not greater than start. In "
          "contrast, slices "
          "(text[start:end]) count negative positions from the end. No value for other types.",
      .example = "substring(\"señal\", 1, 3)",
      .example_result = "eñ",
      .category = "text",
      .call = &call,
  };
}

}  // namespace varpulis::functions
