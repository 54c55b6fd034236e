// sum, avg, variance of the numbers of an array, computed as the aggregates of these names do.
#include "data/quantity.h"
#include "sums/exact_sum.h"
#include "functions/moments.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

/// The sum or the mean. Of texts alone there is no value, so that the evaluation says why.
template <bool Averages>
Value call_sum(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array) return {};
  sums::Sum sum;
  data::Quantities quantities;
  for (const Value& element : arguments[0].as_array()) {
    if (const Value number = quantities.take(element); number.is_number()) sum.add(number);
  }
  if (quantities.kind() == data::Quantity::text) return {};
  if (!Averages && quantities.kind() == data::Quantity::number) return sum.value();
  return quantities.result(
      Value::real(Averages && sum.count() > 0 ? sum.total() / static_cast<double>(sum.count()) : sum.total()));
}

Value call_variance(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::array) return {};
  Moments moments;
  data::Quantities quantities;
  for (const Value& given : arguments[0].as_array()) {
    const Value element = quantities.take(given);
    if (!element.is_number()) continue;
    // A NaN among the numbers has the effect of an infinity.
    moments.add(number_of(std::isnan(element.as_double()) ? Value::real(HUGE_VAL) : element));
  }
  return moments.sums.count < 2 ? Value() : Value::real(moments.sample_variance(0, 0, 0));
}

}  // namespace

FunctionDescriptor sum_function() {
  return {
      .name = "sum",
      .parameters = {{.name = "array", .summary = "An array."}},
      .result = "float",
      .summary = "The sum of the numbers of an array.",
      .details =
          "Skips elements of other types, but not NaN. Returns 0 for an array without numbers, and a duration for "
          "durations. The sum is exact and "
          "rounded once. An integer sum that a float cannot represent exactly is an int, and has no value beyond 64 "
          "bits. No value for an array "
          "that has strings but no numbers, or for anything but an array.",
      .example = "sum([1, 2.5, 3])",
      .example_result = "6.5",
      .category = "collections",
      .call = &call_sum<false>,
  };
}

FunctionDescriptor avg_function() {
  return {
      .name = "avg",
      .parameters = {{.name = "array", .summary = "An array."}},
      .result = "float",
      .summary = "The arithmetic mean of the numbers of an array.",
      .details =
          "Skips elements of other types, but not NaN. Returns 0 for an array without numbers, and a duration for "
          "durations. No value for "
          "an array that has strings but no numbers, or for anything but an array.",
      .example = "avg([1, 2, 6])",
      .example_result = "3",
      .category = "collections",
      .call = &call_sum<true>,
  };
}

FunctionDescriptor variance_function() {
  return {
      .name = "variance",
      .parameters = {{.name = "array", .summary = "An array."}},
      .result = "float",
      .summary = "The sample variance (n - 1) of the numbers of an array.",
      .details =
          "Skips elements of other types, but not NaN. No value for fewer than two numbers or for anything but an "
          "array.",
      .example = "variance([2, 4])",
      .example_result = "2",
      .category = "collections",
      .call = &call_variance,
  };
}

}  // namespace varpulis::functions
