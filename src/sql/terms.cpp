#include "sql/terms.h"

#include <cctype>
#include <charconv>

#include <fmt/format.h>

#include "sql/vpl_nodes.h"

namespace varpulis::sql::terms {

std::string lower_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

Term applied(std::string_view operation, Terms operands, Type type, SourceSpan at) {
  std::vector<vpl::Expression> values;
  values.reserve(operands.size());
  for (Term& each : operands) values.push_back(std::move(each.value));
  return {
      nodes::call(fmt::format("{}{}", operation.starts_with("sql.") ? "" : "sql.", operation), std::move(values), at),
      type};
}

Term wrapped(std::string_view operation, Term operand, Type type) {
  const SourceSpan at = operand.value.at;
  return applied(operation, nodes::list(std::move(operand)), type, at);
}

Term word(std::string_view text, SourceSpan at) {
  return {nodes::text(lower_case(std::string(text)), at), Type::string};
}

Term integer(std::int64_t value, SourceSpan at) { return {nodes::integer(value, at), Type::integer}; }

std::optional<std::int64_t> natural_number(const Expression& literal) {
  std::int64_t value = 0;
  const char* const end = literal.text.c_str() + literal.text.size();
  const auto [stop, error] = std::from_chars(literal.text.c_str(), end, value);
  const bool is_valid = literal.kind == Expression::Kind::number && error == std::errc() && stop == end;
  return is_valid ? std::optional(value) : std::nullopt;
}

bool is_temporal(Type type) { return type.kind == Type::Kind::timestamp || type == Type::interval; }

Term as_time(Term term) {
  if (is_temporal(term.type)) return term;
  const std::string_view parse = term.type == Type::time_column ? "parse time column" : "parse times";
  return wrapped("time", wrapped(parse, std::move(term), {}), Type::timestamp);
}

Term as_float(Term term) {
  const SourceSpan at = term.value.at;
  return applied("cast", nodes::list(wrapped("number", std::move(term), {}), word("double", at)), Type::number, at);
}

Term as_text(Term term) {
  const SourceSpan at = term.value.at;
  const Type type = term.type;
  if (type == Type::date)
    return applied("format_time", nodes::list(std::move(term), Term{nodes::text("%F", at)}), Type::string, at);
  if (!type.is_decimal()) return term;
  return applied("decimal_text", nodes::list(std::move(term), integer(type.scale, at)), Type::string, at);
}

Term without_float_error(Term term) {
  const SourceSpan at = term.value.at;
  const Type type = term.type;
  if (type.form != Type::Form::decimal) return term;
  return applied("decimal", nodes::list(std::move(term), integer(type.scale, at)), type, at);
}

Term failed(Diagnostics& diagnostics, const char* code, SourceSpan at, std::string message, std::string_view hint) {
  diagnostics.error(code, at, std::move(message)).help = hint;
  return {nodes::null(at)};
}

}  // namespace varpulis::sql::terms
