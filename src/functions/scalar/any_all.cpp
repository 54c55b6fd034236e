// any and all: quantifiers over the elements of an array.
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

/// The first element whose truth is `Decisive` is also the result.
template <bool Decisive>
Value call_quantifier(Arguments arguments, catalog::LambdaCall& lambda) {
  if (arguments[0].kind() != Kind::array) return {};
  for (const Value& element : arguments[0].as_array()) {
    if (lambda({&element, 1}).is_true() == Decisive) return Value::boolean(Decisive);
  }
  return Value::boolean(!Decisive);
}

std::vector<catalog::Parameter> quantifier_parameters() {
  return {{.name = "array", .summary = "An array."},
          {.name = "lambda", .kind = ParameterKind::lambda, .summary = "The condition on an element: x => c."}};
}

}  // namespace

FunctionDescriptor any_function() {
  return {
      .name = "any",
      .parameters = quantifier_parameters(),
      .result = "bool",
      .summary = "Whether a lambda is true for at least one element of an array.",
      .details =
          "False for an empty array. A lambda without a value counts as false. No value for anything but an array.",
      .example = "any([1, 2, 3], x => x > 2)",
      .example_result = "true",
      .category = "collections",
      .call_lambda = &call_quantifier<true>,
  };
}

FunctionDescriptor all_function() {
  return {
      .name = "all",
      .parameters = quantifier_parameters(),
      .result = "bool",
      .summary = "Whether a lambda is true for every element of an array.",
      .details =
          "True for an empty array. A lambda without a value counts as false. No value for anything but an array.",
      .example = "all([1, 2, 3], x => x > 2)",
      .example_result = "false",
      .category = "collections",
      .call_lambda = &call_quantifier<false>,
  };
}

}  // namespace varpulis::functions
