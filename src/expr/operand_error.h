#pragma once
// Type errors that converting the operand to a number or a string does not fix.
#include "base/hinted_message.h"
#include "catalog/evaluation.h"

namespace varpulis::expr {

inline constexpr std::string_view no_entry_text = "the map has no entry";

inline constexpr std::string_view access_remedy =
    "use `x[0]` for an array and `x.name` for a map; `varpulis infer FILE` shows the types in the input";

/// An expected failure, such as a null operand, gets the general remedy for those instead (catalog/field_hint.h).
[[nodiscard]] inline catalog::NoValue operand_error(std::string fault, std::string_view remedy, bool is_expected) {
  if (!is_expected) fault = with_default_hint(std::move(fault), remedy);
  return {catalog::NoValueCause::type_error, std::move(fault), is_expected};
}

}  // namespace varpulis::expr
