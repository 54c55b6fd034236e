// Calls of aggregates.
#include <fmt/format.h>

#include "sql/codes.h"
#include "sql/signatures.h"
#include "sql/terms.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

std::string aggregate_function(const Signature& signature, const Expression& call, Diagnostics& diagnostics) {
  std::string target(signature.target);
  if (!call.is_distinct || signature.parameters == "c") return target;
  if (call.text == "COUNT" && !call.operands.empty()) return "sql.count_distinct";
  if (signature.parameters == "n") return target + "_distinct";
  diagnostics.error(code::unsupported, call.at, fmt::format("{}(DISTINCT ...) is not supported", call.text)).help =
      "use DISTINCT with COUNT, SUM, AVG, MIN or MAX, or aggregate the rows of a SELECT DISTINCT";
  return target;
}

Term first_argument(const Expression& call, char role, Resolver& rows, Diagnostics& diagnostics, Type wanted) {
  Term value = terms::argument(call.operands[0], role, rows, diagnostics, wanted);
  const Type type = value.type;
  if (role == 'n') return terms::wrapped("number", std::move(value), type);
  // The strings of a time column are compared as times, and returned as written.
  if (role == 'c' && type == Type::time_column)
    return terms::wrapped("time", terms::wrapped("tag strings", std::move(value), type), type);
  return value;
}

/// The pair of key and value that MIN_BY and MAX_BY compare.
Term keyed(Term value, const Expression& key, Resolver& rows, Diagnostics& diagnostics) {
  Term order = translate_term(key, rows, diagnostics);
  if (order.type == Type::time_column) order = translate_term(key, rows, diagnostics, Type::timestamp);
  return terms::applied("keyed", nodes::list(as_sort_key(std::move(order)), std::move(value)), {}, key.at);
}

bool is_quantile(const Expression& literal) {
  const std::string_view text = literal.text;
  const bool is_one = text == "1" || (text.starts_with("1.") && text.find_first_not_of('0', 2) == std::string::npos);
  const bool is_fraction = text == "0" || text.starts_with("0.") || text.starts_with('.');
  return literal.kind == Expression::Kind::number && (is_one || is_fraction) &&
         text.find_first_of("eE") == std::string::npos;
}

bool check_aggregate_constant(const Signature& signature, const Expression& call, Diagnostics& diagnostics) {
  const Expression& last = call.operands.back();
  if (signature.parameters == "fq" && !is_quantile(last)) {
    diagnostics.error(code::invalid, last.at, fmt::format("invalid quantile `{}`", canonical_text(last))).help =
        "write a literal from 0 to 1, such as 0.95";
    return false;
  }
  if (signature.parameter(0) != 's') return true;
  if (call.operands.size() == 1 ? call.text == "STRING_AGG" : last.kind == Expression::Kind::string) return true;
  diagnostics.error(code::invalid, call.at, fmt::format("{} needs a string literal as its separator", call.text)).help =
      fmt::format("write {}(x, ',')", call.text);
  return false;
}

}  // namespace

bool is_aggregate(const Expression& expression) {
  return expression.kind == Expression::Kind::call && find_aggregate(expression.text) != nullptr;
}

AggregateCall aggregate_call(const Expression& call, Resolver& rows, Diagnostics& diagnostics, Type wanted) {
  const Signature& signature = *find_aggregate(call.text);
  if (!check_arguments(signature, call, diagnostics)) return {.function = "count"};
  AggregateCall result{.function = aggregate_function(signature, call, diagnostics), .type = signature.result};
  if (result.function == "count" && (call.operands.empty() || call.operands[0].kind == Expression::Kind::star))
    return result;
  if (!check_aggregate_constant(signature, call, diagnostics)) return {.function = "count"};
  const char role = signature.parameter(0);
  Term value = first_argument(call, role, rows, diagnostics, wanted);
  const Type type = value.type;
  if (role == 'n' || role == 'c' || role == 'v') result.type = type;
  if (signature.target == "sql.avg" && type.kind == Type::Kind::number) result.type = Type::number;
  if (signature.target == "sql.sum" && type.form == Type::Form::open_decimal)
    result.function = call.is_distinct ? "sql.exact_sum_distinct" : "sql.exact_sum";
  if (signature.parameters == "vc") value = keyed(std::move(value), call.operands[1], rows, diagnostics);
  result.argument = Term{with_explicit_null(std::move(value)), type};
  if (signature.parameters == "fq") result.second = translate_term(call.operands[1], rows, diagnostics);
  if (signature.parameters == "ff")
    result.second = Term{with_explicit_null(terms::argument(call.operands[1], 'f', rows, diagnostics))};
  return result;
}

Term finish_aggregate(const Expression& call, Term result) {
  if (call.text == "SUM") return terms::without_float_error(std::move(result));
  if (call.text != "LISTAGG" && call.text != "STRING_AGG") return result;
  Term separator{nodes::text(call.operands.size() > 1 ? call.operands[1].text : ",", call.at)};
  return terms::applied("listagg", nodes::list(std::move(result), std::move(separator)), Type::string, call.at);
}

Term translate_aggregate(const Expression& call, Resolver& rows, Diagnostics& diagnostics, Type wanted) {
  AggregateCall parts = aggregate_call(call, rows, diagnostics, wanted);
  terms::Terms arguments;
  if (parts.argument) arguments.push_back(std::move(*parts.argument));
  if (parts.second) arguments.push_back(std::move(*parts.second));
  return finish_aggregate(call, terms::applied(parts.function, std::move(arguments), parts.type, call.at));
}

}  // namespace varpulis::sql
