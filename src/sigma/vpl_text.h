#pragma once
// Writes the parts of a VPL program.
#include <map>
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
Result<void> check_field_name(std::string_view field);

/// How a rule reads its fields.
struct FieldAccess {
  std::string event_type;
  std::map<std::string, Strings> fallbacks;  // the names to try if an event lacks the field

  /// An expression that has no value if the field is missing.
  [[nodiscard]] Result<std::string> text(const std::string& field) const;
  /// The same, but null instead of no value.
  [[nodiscard]] Result<std::string> nullable_text(const std::string& field) const;
};

}  // namespace varpulis::sigma
