// CAST and TRY_CAST.
#include <fmt/format.h>

#include "base/time.h"
#include "sql/codes.h"
#include "sql/signatures.h"
#include "sql/terms.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql::terms {
namespace {

Term cast_operand(const Expression& value, const CastType& type, Resolver& resolver, Diagnostics& diagnostics) {
  if (type.result == Type::string) return argument(value, 's', resolver, diagnostics);
  if (type.result != Type::date)
    return argument(value, type.result == Type::timestamp ? 't' : 'x', resolver, diagnostics);
  // Dates are days in UTC, whatever the time zone of the input.
  const auto day = value.kind == Expression::Kind::string ? parse_time(value.text) : std::nullopt;
  return day ? Term{{vpl::TimestampLiteral{day->ns, value.text}, value.at}}
             : argument(value, 'l', resolver, diagnostics);
}

/// The number in parentheses after the type.
std::int64_t type_size(const Expression& call, std::size_t index, std::int64_t usual, Diagnostics& diagnostics) {
  if (index + 2 >= call.operands.size()) return usual;
  const Expression& size = call.operands[index + 2];
  const std::optional<std::int64_t> value = natural_number(size);
  if (!value) {
    diagnostics.error(code::invalid, size.at, fmt::format("invalid size `{}` of a type", canonical_text(size))).help =
        "write integers, as in DECIMAL(10, 2) or VARCHAR(20)";
  }
  return value.value_or(usual);
}

}  // namespace

Term cast(const Expression& call, Resolver& resolver, Diagnostics& diagnostics) {
  const SourceSpan at = call.at;
  const std::string& name = call.operands[1].text;
  const CastType* const type = find_cast_type(name);
  if (type == nullptr) {
    return failed(diagnostics, code::unsupported, at, fmt::format("type {} is not supported", name),
                  "use BOOLEAN, BIGINT, DOUBLE, DECIMAL(p, s), VARCHAR, TIMESTAMP or DATE");
  }
  if (name == "NUMBER" && call.operands.size() == 2) {
    return failed(diagnostics, code::unsupported, at,
                  "NUMBER without a precision is not supported: it is an integer in Snowflake, and not in Oracle",
                  "use BIGINT, DOUBLE or NUMBER(p, s)");
  }
  Terms operands = nodes::list(cast_operand(call.operands[0], *type, resolver, diagnostics), word(type->target, at));
  Type result_type = type->result;
  if (type->bits > 0) operands.push_back(integer(type->bits, at));
  if (type->target == "decimal") {
    operands.push_back(integer(type_size(call, 0, decimal_scale_max, diagnostics), at));
    const std::int64_t scale = type_size(call, 1, 0, diagnostics);
    operands.push_back(integer(scale, at));
    result_type = Type::decimal(scale);
  }
  Term result = applied(lower_case(call.text), std::move(operands), result_type, at);
  if (result_type == Type::date)
    return applied("date_trunc", nodes::list(word("day", at), std::move(result)), result_type, at);
  if (result_type != Type::string || call.operands.size() == 2) return result;
  return applied("substring",
                 nodes::list(std::move(result), integer(1, at), integer(type_size(call, 0, 0, diagnostics), at)),
                 result_type, at);
}

}  // namespace varpulis::sql::terms
