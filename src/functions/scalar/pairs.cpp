// zip and sliding_pairs: arrays of pairs.
#include <algorithm>

#include "data/value_limits.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value pair(const Value& a, const Value& b) { return Value::array({a, b}); }

Value call_zip(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array || arguments[1].kind() != Kind::array) return {};
  const Array& a = arguments[0].as_array();
  const Array& b = arguments[1].as_array();
  data::LimitedArray result;
  for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i) {
    if (!result.add(pair(a[i], b[i]))) break;
  }
  return result.finish();
}

Value call_sliding_pairs(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array) return {};
  const Array& array = arguments[0].as_array();
  data::LimitedArray result;
  for (std::size_t i = 1; i < array.size(); ++i) {
    if (!result.add(pair(array[i - 1], array[i]))) break;
  }
  return result.finish();
}

}  // namespace

FunctionDescriptor zip_function() {
  return {
      .name = "zip",
      .parameters = {{.name = "a", .summary = "An array."}, {.name = "b", .summary = "An array."}},
      .result = "array",
      .summary = "Pairs the elements of two arrays by index.",
      .details = "The result has the length of the shorter array. No value for anything but arrays.",
      .example = "zip([1, 2], [\"a\", \"b\"])",
      .example_result = "[[1, \"a\"], [2, \"b\"]]",
      .category = "collections",
      .call = &call_zip,
  };
}

FunctionDescriptor sliding_pairs_function() {
  return {
      .name = "sliding_pairs",
      .parameters = {{.name = "array", .summary = "An array."}},
      .result = "array",
      .summary = "Pairs each element of an array with its successor.",
      .details = "Empty for fewer than two elements. No value for anything but an array.",
      .example = "sliding_pairs([1, 2, 4])",
      .example_result = "[[1, 2], [2, 4]]",
      .category = "collections",
      .call = &call_sliding_pairs,
  };
}

}  // namespace varpulis::functions
