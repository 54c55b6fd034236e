// first, last, push, pop: the ends of an array.
#include "data/value_limits.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call_first(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array || arguments[0].as_array().empty()) return {};
  return arguments[0].as_array().front();
}

Value call_last(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array || arguments[0].as_array().empty()) return {};
  return arguments[0].as_array().back();
}

Value call_push(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array) return {};
  const Array& array = arguments[0].as_array();
  data::ValueSize size = data::size_of(arguments[0]);
  size.add_element(data::size_of(arguments[1]));
  if (!data::is_within_limits(size)) return data::exceeding(size);
  Array result;
  result.reserve(array.size() + 1);
  result.insert(result.end(), array.begin(), array.end());
  result.push_back(arguments[1]);
  return data::array_of_size(std::move(result), size);
}

Value call_pop(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array) return {};
  const Array& array = arguments[0].as_array();
  if (array.empty()) return arguments[0];
  return Value::array(Array(array.begin(), array.end() - 1));
}

}  // namespace

FunctionDescriptor first_function() {
  return {
      .name = "first",
      .parameters = {{.name = "array", .summary = "An array."}},
      .result = "the element's type",
      .summary = "The first element of an array.",
      .details = "No value for an empty array or for other types.",
      .example = "first([4, 5, 6])",
      .example_result = "4",
      .category = "collections",
      .call = &call_first,
  };
}

FunctionDescriptor last_function() {
  return {
      .name = "last",
      .parameters = {{.name = "array", .summary = "An array."}},
      .result = "the element's type",
      .summary = "The last element of an array.",
      .details = "No value for an empty array or for other types.",
      .example = "last([4, 5, 6])",
      .example_result = "6",
      .category = "collections",
      .call = &call_last,
  };
}

FunctionDescriptor push_function() {
  return {
      .name = "push",
      .parameters = {{.name = "array", .summary = "An array."},
                     {.name = "x", .summary = "The element to append, which may be null."}},
      .result = "array",
      .summary = "A copy of an array with one element appended.",
      .details = "Does not modify the argument. Runs in linear time. No value for anything but an array.",
      .example = "push([1, 2], 3)",
      .example_result = "[1, 2, 3]",
      .category = "collections",
      .call = &call_push,
  };
}

FunctionDescriptor pop_function() {
  return {
      .name = "pop",
      .parameters = {{.name = "array", .summary = "An array."}},
      .result = "array",
      .summary = "A copy of an array without its last element.",
      .details =
          "An empty array stays empty. Use last() to get the element itself. Runs in linear time. No value for "
          "anything but an array.",
      .example = "pop([1, 2, 3])",
      .example_result = "[1, 2]",
      .category = "collections",
      .call = &call_pop,
  };
}

}  // namespace varpulis::functions
