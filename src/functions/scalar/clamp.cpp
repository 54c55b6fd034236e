// clamp(x, low, high): x within bounds.
#include "data/amount.h"
#include "data/compare.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call(Arguments arguments, const CallContext&) {
  const Value& x = data::for_calculation(arguments[0]);
  const Value& low = data::for_calculation(arguments[1]);
  const Value& high = data::for_calculation(arguments[2]);
  const auto fits = [&x](const Value& each) { return x.kind() == Kind::duration ? each.kind() == Kind::duration : each.is_number(); };
  if (!fits(x) || !fits(low) || !fits(high)) return {};
  if (data::order(x, low) < 0) return low;
  return data::order(x, high) > 0 ? high : x;
}

}  // namespace

FunctionDescriptor clamp_function() {
  return {
      .name = "clamp",
      .parameters = {{.name = "x", .summary = "An int or a float."},
                     {.name = "low", .summary = "The lower bound, an int or a float."},
                     {.name = "high", .summary = "The upper bound, an int or a float."}},
      .result = "int or float",
      .summary = "x, limited to the range from low to high.",
      .details =
          "The result has the type of the argument that is returned. NaN stays NaN. No value for anything but numbers. "
          "If low exceeds "
          "high, returns low for a number below low, and high otherwise.",
      .example = "clamp(12, 0, 10)",
      .example_result = "10",
      .category = "numbers",
      .call = &call,
  };
}

}  // namespace varpulis::functions
