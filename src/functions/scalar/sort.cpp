// sort(array): ascending, stable.
#include <algorithm>
#include <cmath>

#include "data/amount.h"
#include "data/compare.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

std::partial_ordering order_of(const Value& a, const Value& b) { return data::order(data::for_comparison(a), data::for_comparison(b)); }

/// Whether two elements have an order at all. An equivalence relation over what is ordered with itself.
bool ordered(const Value& a, const Value& b) { return order_of(a, b) != std::partial_ordering::unordered; }

Value call(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array) return {};
  Array array = arguments[0].as_array();
  for (auto begin = array.begin(); begin != array.end();) {
    auto end = begin + 1;
    while (end != array.end() && ordered(*begin, *end)) ++end;
    std::stable_sort(begin, end, [](const Value& a, const Value& b) { return order_of(a, b) < 0; });
    begin = end;
  }
  return Value::array(std::move(array));
}

}  // namespace

FunctionDescriptor sort_function() {
  return {
      .name = "sort",
      .parameters = {{.name = "array", .summary = "An array, typically of numbers, strings, timestamps or durations."}},
      .result = "array",
      .summary = "The elements of an array in ascending order.",
      .details =
          "Sorts numbers by value (ints and floats together) and strings by bytes. The sort is stable. Where adjacent "
          "elements are not "
          "comparable (different types, null, booleans, NaN, arrays, maps), the segments before and after are sorted "
          "separately. No value "
          "for anything but an array.",
      .example = "sort([3, 1.5, 2])",
      .example_result = "[1.5, 2, 3]",
      .category = "collections",
      .call = &call,
  };
}

}  // namespace varpulis::functions
