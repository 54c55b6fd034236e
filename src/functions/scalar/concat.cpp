// concat(x, ...): arrays to one array, anything else to one text.
#include <algorithm>

#include "data/value_limits.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call(Arguments arguments, const CallContext&) {
  const bool all_arrays =
      !arguments.empty() && std::ranges::all_of(arguments, [](const Value& argument) { return argument.kind() == Kind::array; });
  if (all_arrays) {
    data::ValueSize size = data::ValueSize::of_empty_container();
    for (const Value& argument : arguments) size.add_elements_of(data::size_of(argument));
    if (!data::is_within_limits(size)) return data::exceeding(size);
    Array result;
    for (const Value& argument : arguments) result.insert(result.end(), argument.as_array().begin(), argument.as_array().end());
    return data::array_of_size(std::move(result), size);
  }
  data::LimitedText result;
  for (const Value& argument : arguments) result.append_display(argument);
  return result.finish();
}

}  // namespace

FunctionDescriptor concat_function() {
  return {
      .name = "concat",
      .parameters =
          {{.name = "x", .required = false, .repeated = true, .summary = "The arrays or other values to concatenate."}},
      .result = "array or string",
      .summary = "Concatenates arrays into one array, or other values into one string.",
      .details =
          "Returns an array if all arguments are arrays. Otherwise, values appear in display form, and null as null. "
          "Returns the empty "
          "string if there are no arguments.",
      .example = "concat(\"zone-\", 7)",
      .example_result = "zone-7",
      .category = "text",
      .call = &call,
  };
}

}  // namespace varpulis::functions
