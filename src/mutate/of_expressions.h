#pragma once
#include "mutate/edits.h"

namespace varpulis::mutate {

/// Where an expression stands.
struct Surroundings {
  SourceSpan shown;       // with a number in it
  bool is_bound = false;  // its numbers decide about events, and are not only part of a result
};

/// Mutations of the expression itself, not of its operands.
void mutate_expression(const vpl::Expression& expression, const Surroundings& around, Edits& edits);

}  // namespace varpulis::mutate
