// format(template, x, ...): display texts put into a template.
#include "data/value_limits.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

constexpr std::string_view place = "{}";

Value call(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::text) return {};
  std::string_view rest = arguments[0].as_text();
  data::LimitedText result;
  for (const Value& argument : arguments.subspan(1)) {
    const std::size_t found = rest.find(place);
    if (found == std::string_view::npos) break;
    result.append(rest.substr(0, found));
    result.append_display(argument);
    rest.remove_prefix(found + place.size());
  }
  result.append(rest);
  return result.finish();
}

}  // namespace

FunctionDescriptor format_function() {
  return {
      .name = "format",
      .parameters =
          {{.name = "template", .summary = "A string with a {} placeholder for each value."},
           {.name = "x", .required = false, .repeated = true, .summary = "The value for the next {} placeholder."}},
      .result = "string",
      .summary = "Replaces the {} placeholders in a string with values, in order.",
      .details =
          "Values are formatted as by to_string(). Surplus placeholders are unchanged, and surplus values are ignored. "
          "No value if the "
          "template is not a string or any value is missing.",
      .example = "format(\"{} of {}\", 3, 7.5)",
      .example_result = "3 of 7.5",
      .category = "text",
      .call = &call,
  };
}

}  // namespace varpulis::functions
