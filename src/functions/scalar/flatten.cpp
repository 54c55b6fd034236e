// flatten(array): one level of nesting less.
#include "data/value_limits.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array) return {};
  data::ValueSize size = data::ValueSize::of_empty_container();
  for (const Value& element : arguments[0].as_array()) {
    if (element.kind() == Kind::array) size.add_elements_of(data::size_of(element));
    else size.add_element(data::size_of(element));
  }
  if (!data::is_within_limits(size)) return data::exceeding(size);
  Array result;
  for (const Value& element : arguments[0].as_array()) {
    if (element.kind() == Kind::array) result.insert(result.end(), element.as_array().begin(), element.as_array().end());
    else result.push_back(element);
  }
  return data::array_of_size(std::move(result), size);
}

}  // namespace

FunctionDescriptor flatten_function() {
  return {
      .name = "flatten",
      .parameters = {{.name = "array", .summary = "An array, usually of arrays."}},
      .result = "array",
      .summary = "Flattens nested arrays by one level.",
      .details = "Elements that are not arrays are unchanged. No value for anything but an array.",
      .example = "flatten([1, [2, [3]]])",
      .example_result = "[1, 2, [3]]",
      .category = "collections",
      .call = &call,
  };
}

}  // namespace varpulis::functions
