#include "sql/computed_time.h"

namespace varpulis::sql {
namespace {

bool is_call_of(const Expression& expression, std::string_view name, std::size_t operands) {
  return expression.kind == Expression::Kind::call && expression.text == name && expression.operands.size() == operands;
}

bool is_number_of(const Expression& expression, std::string_view digits) {
  return expression.kind == Expression::Kind::number && expression.text == digits;
}

/// CREATE TABLE casts each column to its type before a computed column reads it.
const Expression* without_cast(const Expression& value) {
  const bool is_lossless = is_call_of(value, "CAST", 2) &&
                           is_among(value.operands[1].text, {"BIGINT", "INT", "INTEGER", "STRING", "VARCHAR"});
  return is_lossless ? without_cast(value.operands[0]) : &value;
}

ComputedTime from_unix_time(const Expression& count, bool is_in_milliseconds) {
  const bool is_scaled = is_in_milliseconds && count.kind == Expression::Kind::operation && count.text == "*" &&
                         is_number_of(count.operands[1], "1000");
  return {without_cast(is_scaled ? count.operands[0] : count), is_in_milliseconds && !is_scaled ? "unix_ms" : "unix_s"};
}

}  // namespace

std::optional<ComputedTime> computed_time(const Expression& expression) {
  if (expression.kind != Expression::Kind::call || expression.operands.empty()) return std::nullopt;
  const Expression &value = expression.operands.front(), &last = expression.operands.back();
  if (expression.text == "CAST" && expression.operands[1].text.starts_with("TIMESTAMP"))
    return ComputedTime{without_cast(value)};
  if (is_call_of(expression, "TO_TIMESTAMP_LTZ", 2) && (is_number_of(last, "0") || is_number_of(last, "3")))
    return from_unix_time(value, is_number_of(last, "3"));
  if (is_call_of(expression, "FROM_UNIXTIME", 1)) return from_unix_time(value, false);
  const bool is_iso = is_call_of(expression, "TO_TIMESTAMP", 2) && last.kind == Expression::Kind::string &&
                      last.text.starts_with("yyyy-MM-dd");
  if (is_iso || is_call_of(expression, "TO_TIMESTAMP", 1)) return ComputedTime{without_cast(value)};
  return std::nullopt;
}

}  // namespace varpulis::sql
