#pragma once
// Writes the parts of a VPL program.
#include <string>
#include <string_view>
#include <vector>

#include "sigma/formula.h"

namespace varpulis::sigma {

/// A Boolean expression whose leaves are VPL text.
struct Expression {
  Logic logic = Logic::leaf;
  std::string text;
  std::vector<Expression> operands;

  /// Adds an operand, without needless levels.
  void add(Expression operand);
};

/// One operand per line. Fails if the VPL parser would refuse the expression for its size.
[[nodiscard]] Result<std::string> expression_text(const Expression& expression);

[[nodiscard]] std::string string_text(std::string_view value);
/// `head`, the elements separated by commas, and `tail`. Long lists continue on indented lines.
[[nodiscard]] std::string list_text(std::string_view head, const Strings& elements, std::string_view tail);
/// `.name(arguments)` as a line of a stream.
[[nodiscard]] std::string operator_text(std::string_view name, const Strings& arguments);
[[nodiscard]] std::string name_text(std::string_view name);
/// The ways to read a field: by its whole name and, if that has dots, as a path.
[[nodiscard]] Result<Strings> field_spellings(std::string_view field, std::string_view event_type);
/// The first of the spellings that has a value.
[[nodiscard]] Result<std::string> field_text(std::string_view field, std::string_view event_type);
/// The same, but null instead of no value.
[[nodiscard]] Result<std::string> nullable_field_text(std::string_view field, std::string_view event_type);

}  // namespace varpulis::sigma
