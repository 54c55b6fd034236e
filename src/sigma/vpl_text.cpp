#include "sigma/vpl_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/name.h"
#include "vpl/literals.h"

namespace varpulis::sigma {
namespace {

// These stay below vpl::nesting_max and vpl::expression_depth_max, with room for the leaves.
constexpr std::size_t expression_levels_max = 24;
constexpr std::size_t expression_height_max = 800;
constexpr std::size_t field_bytes_max = 256;
constexpr std::size_t list_columns_max = 92;

void append_indented(std::string& out, std::string_view text, std::size_t levels) {
  for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    out.append(text.substr(0, end + 1)).append(4 * levels, ' ');
    text.remove_prefix(end + 1);
  }
  out.append(text);
}

/// False if the expression is too large.
bool append_expression(std::string& out, const Expression& expression, std::size_t level, std::size_t height) {
  height += expression.operands.size();
  if (level > expression_levels_max || height > expression_height_max) return false;
  append_indented(out, expression.text, level);
  for (const Expression& operand : expression.operands) {
    if (expression.logic == Logic::negation) out += "not ";
    else if (&operand != expression.operands.data())
      append_indented(out, expression.logic == Logic::all ? "\nand " : "\nor ", level);
    const bool is_group = operand.operands.size() > 1;
    if (is_group) append_indented(out, "(\n", level + 1);
    if (!append_expression(out, operand, is_group ? level + 1 : level, height)) return false;
    if (is_group) append_indented(out, "\n)", level);
  }
  return true;
}

}  // namespace

void Expression::add(Expression operand) {
  const bool is_chain = operand.logic == Logic::all || operand.logic == Logic::any;
  if (is_chain && (operand.logic == logic || operand.operands.size() == 1)) {
    for (Expression& inner : operand.operands) add(std::move(inner));
  } else {
    operands.push_back(std::move(operand));
  }
}

Result<std::string> expression_text(const Expression& expression) {
  if (expression.logic != Logic::negation && expression.operands.size() == 1)
    return expression_text(expression.operands[0]);
  std::string text;
  if (append_expression(text, expression, 0, 0)) return text;
  return refusal("the detection has more than {}",
                 fmt::format("{} levels or {} operands in a chain", expression_levels_max, expression_height_max),
                 "use lists of values, or split the rule");
}

std::string string_text(std::string_view value) {
  const auto needs_escape = [](char c) { return c == '"' || c == '\n' || c == '\r' || c == '\t'; };
  return vpl::string_literal(value,
                             value.find('\\') != std::string_view::npos && std::ranges::none_of(value, needs_escape));
}

std::string list_text(std::string_view head, const Strings& elements, std::string_view tail) {
  std::size_t width = head.size();
  for (const std::string& element : elements)
    width += element.find('\n') == std::string::npos ? element.size() + 2 : list_columns_max;
  const bool wraps = width > list_columns_max && !elements.empty();
  std::string text(head);
  for (const std::string& element : elements) {
    if (&element != elements.data()) text += wraps ? "," : ", ";
    if (wraps) text += "\n    ";
    append_indented(text, element, 1);
  }
  text.append(wraps ? "\n" : "").append(tail);
  return text;
}

std::string operator_text(std::string_view name, const Strings& arguments) {
  std::string text = "    .";
  append_indented(text, list_text(fmt::format("{}(", name), arguments, ")"), 1);
  text += '\n';
  return text;
}

std::string name_text(std::string_view name) {
  constexpr std::string_view keywords[] = {"and", "as",  "asc", "desc", "else", "emit",  "if",     "in",
                                           "is",  "not", "on",  "or",   "then", "where", "within", "xor"};
  return std::ranges::count(keywords, name) > 0 ? fmt::format("`{}`", name) : written_name(name);
}

Result<void> check_field_name(std::string_view field) {
  if (field.empty() || field.size() > field_bytes_max || single_line(field) != field)
    return refusal("`{}` is not a valid name", field,
                   fmt::format("use 1 to {} bytes without control characters", field_bytes_max));
  return {};
}

Result<std::string> FieldAccess::text(const std::string& field) const {
  VARPULIS_CHECK(check_field_name(field));
  const auto found = fallbacks.find(field);
  // The name of the type would mean the event itself.
  if (found == fallbacks.end() && field != event_type && field.find('.') == std::string::npos) return name_text(field);
  std::string call = "event_field(" + string_text(field);
  if (found != fallbacks.end())
    for (const std::string& name : found->second) call.append(", ").append(string_text(name));
  return call + ")";
}

Result<std::string> FieldAccess::nullable_text(const std::string& field) const {
  VARPULIS_TRY(const std::string value, text(field));
  return fmt::format("coalesce({}, null)", value);
}

}  // namespace varpulis::sigma
