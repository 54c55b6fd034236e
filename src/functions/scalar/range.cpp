// range(n) and range(a, b): arrays of consecutive ints.
#include "data/value_limits.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

constexpr std::uint64_t elements_max = 10'000'000;  // 160 MB

Value call(Arguments arguments, const CallContext&) {
  for (const Value& bound : arguments) {
    if (bound.kind() != Kind::integer) return {};
  }
  const std::int64_t begin = arguments.size() == 1 ? 0 : arguments[0].as_integer();
  const std::int64_t end = arguments.back().as_integer();
  if (end <= begin) return Value::array({});
  const std::uint64_t count = static_cast<std::uint64_t>(end) - static_cast<std::uint64_t>(begin);
  if (count > elements_max) return data::exceeding(data::ValueLimit::range_elements);
  Array result;
  result.reserve(count);
  for (std::int64_t i = begin; i < end; ++i) result.push_back(Value::integer(i));
  return Value::array(std::move(result));
}

}  // namespace

FunctionDescriptor range_function() {
  return {
      .name = "range",
      .parameters = {{.name = "a",
                      .summary = "The start (inclusive). With one argument, the end of a range that starts at 0."},
                     {.name = "b", .required = false, .summary = "The end (exclusive)."}},
      .result = "array",
      .summary = "The integers from 0 to a, or from a to b, excluding the end.",
      .details =
          "Empty if the end is not greater than the start. No value for more than 10,000,000 elements or for anything "
          "but ints. Loops over "
          "a..b do not allocate an array.",
      .example = "range(2, 5)",
      .example_result = "[2, 3, 4]",
      .category = "collections",
      .call = &call,
  };
}

}  // namespace varpulis::functions
