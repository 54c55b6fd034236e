// split(text, separator) and join(array, separator).
#include "data/value_limits.h"
#include "functions/utf8.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

/// An empty separator is found before every character and at the end.
Value characters_between_empty_texts(std::string_view text) {
  data::LimitedArray parts;
  parts.add_text("");
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t next = next_character(text, at);
    if (!parts.add_text(text.substr(at, next - at))) break;
    at = next;
  }
  parts.add_text("");
  return parts.finish();
}

Value call_split(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::text || arguments[1].kind() != Kind::text) return {};
  const std::string_view text = arguments[0].as_text();
  const std::string_view separator = arguments[1].as_text();
  if (separator.empty()) return characters_between_empty_texts(text);
  data::LimitedArray parts;
  std::size_t begin = 0;
  for (std::size_t found = text.find(separator); found != std::string_view::npos; found = text.find(separator, begin)) {
    if (!parts.add_text(text.substr(begin, found - begin))) break;
    begin = found + separator.size();
  }
  parts.add_text(text.substr(begin));
  return parts.finish();
}

Value call_join(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array || arguments[1].kind() != Kind::text) return {};
  data::LimitedText result;
  bool first = true;
  for (const Value& element : arguments[0].as_array()) {
    if (!first) result.append(arguments[1].as_text());
    first = false;
    if (!result.append_display(element)) break;
  }
  return result.finish();
}

}  // namespace

FunctionDescriptor split_function() {
  return {
      .name = "split",
      .parameters = {{.name = "text", .summary = "The string to split."},
                     {.name = "separator", .summary = "The string at which to split."}},
      .result = "array",
      .summary = "Splits a string at each occurrence of a separator.",
      .details =
          "Returns one more substring than there are separators, including empty substrings. An empty separator "
          "matches before every "
          "character and at the end. No value for anything but strings.",
      .example = "split(\"a,b,,c\", \",\")",
      .example_result = "[\"a\", \"b\", \"\", \"c\"]",
      .category = "text",
      .call = &call_split,
  };
}

FunctionDescriptor join_function() {
  return {
      .name = "join",
      .parameters = {{.name = "array", .summary = "The elements to join, of any type."},
                     {.name = "separator", .summary = "The string to insert between elements."}},
      .result = "string",
      .summary = "Joins the elements of an array into a string, with a separator between them.",
      .details =
          "Elements appear in display form: strings without quotes, and null as null. Returns the empty string for an "
          "empty array. No "
          "value for other types.",
      .example = "join([1, \"b\", 2.5], \"-\")",
      .example_result = "1-b-2.5",
      .category = "text",
      .call = &call_join,
  };
}

}  // namespace varpulis::functions
