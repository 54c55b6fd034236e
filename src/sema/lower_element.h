#pragma once
// The argument of a function over a step, where it is computed from each event: `s.n * 2` in `sum(s.n * 2)`.
#include <memory>
#include <optional>

#include "sema/lower_expression.h"

namespace varpulis::sema {

/// Whether it reads a step, and the function cannot be the builtin over an array: `sum(s.items.map(x => x.price))` is that,
/// of the step's last event.
[[nodiscard]] bool is_of_each_event(const Analysis& analysis, const Scope& scope, std::string_view function,
                                    const vpl::Expression& argument);

struct Element {
  std::uint32_t step = 0;
  StaticKind kind = StaticKind::unknown;
  std::shared_ptr<catalog::ElementExpression> computed;
};
/// None after an error: it reads more than the fields of one step and constants.
[[nodiscard]] std::optional<Element> lower_element(Analysis& analysis, const Scope& scope, std::string_view function,
                                                   const vpl::Expression& argument);

}  // namespace varpulis::sema
