// Every operation becomes one call, which sema/lower_sql.h binds. Events have no schema, so types are checked at run
// time. The types here only decide which strings are parsed as times, which leaves all other values unchanged.
#include "sql/scalar.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <span>

#include <fmt/format.h>

#include "base/time.h"
#include "sql/codes.h"
#include "sql/signatures.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {
namespace scalar {

using Kind = Expression::Kind;
using Terms = std::vector<Term>;

std::string lower_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

Term applied(std::string_view operation, Terms operands, Type type, SourceSpan at) {
  std::vector<vpl::Expression> values;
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
Term integer(std::int64_t value, SourceSpan at) { return {nodes::integer(value, at), Type::number}; }

bool is_temporal(Type type) { return type == Type::timestamp || type == Type::interval; }
bool is_months(const Expression& e) { return e.kind == Kind::interval && e.text == "MONTH"; }
bool is_cast(const Expression& e) { return (e.text == "CAST" || e.text == "TRY_CAST") && e.operands.size() > 1; }
bool is_arithmetic(const Expression& e) { return e.kind == Kind::operation && e.text.find_first_of("+-*/%") == 0; }

Term as_time(Term term) {
  if (is_temporal(term.type)) return term;
  const std::string_view parse = term.type == Type::time_column ? "parse time column" : "parse times";
  return wrapped("time", wrapped(parse, std::move(term), {}), Type::timestamp);
}

Term as_float(Term term) {
  const SourceSpan at = term.value.at;
  return applied("cast", nodes::list(wrapped("number", std::move(term), {}), word("double", at)), Type::number, at);
}

/// The type as far as the syntax shows it, so that no operand is resolved twice. Intervals count as timestamps.
Type apparent_type(const Expression& e) {
  if (e.kind == Kind::interval) return Type::timestamp;
  if (e.kind == Kind::string) return parse_time(e.text) ? Type::time_column : Type::string;
  if (e.kind != Kind::call && e.kind != Kind::operation) return Type::unknown;
  if (is_arithmetic(e) || e.text == "NEGATE")
    return std::ranges::count(e.operands, Type::timestamp, &apparent_type) > 0 ? Type::timestamp : Type::unknown;
  if (const CastType* const type = is_cast(e) ? find_cast_type(e.operands[1].text) : nullptr) return type->result;
  const Signature* const function = find_function(e);
  return function != nullptr ? function->result : Type::unknown;
}

/// Gives the operands whose role is `role` one type where times are among them, and returns their common type.
Type unify(Terms& terms, std::string_view roles, char role) {
  const auto any_is = [&](Type type) {
    for (std::size_t i = 0; i < terms.size(); ++i) {
      if (roles[i] == role && terms[i].type == type) return true;
    }
    return false;
  };
  const bool has_time = any_is(Type::timestamp) || (role == '-' && any_is(Type::interval));
  // The time column may hold numbers, which stay numbers unless they meet a time.
  const bool may_be_times = !any_is(Type::number) && (role == '-' || (role == 'c' && any_is(Type::time_column)));
  std::optional<Type> common;
  for (std::size_t i = 0; i < terms.size(); ++i) {
    Term& term = terms[i];
    if (roles[i] != role || std::holds_alternative<vpl::NullLiteral>(term.value.node)) continue;
    const Type before = term.type;
    if (has_time) term = as_time(std::move(term));
    else if (may_be_times) term = wrapped("parse strings", std::move(term), before);
    common = common.value_or(term.type) == term.type ? term.type : Type::unknown;
  }
  return common.value_or(Type::unknown);
}

class Translator {
 public:
  Translator(Resolver& resolver, Diagnostics& diagnostics) : resolver_(resolver), diagnostics_(diagnostics) {}

  Term term(const Expression& e, Type wanted = Type::unknown) {
    std::optional<Term> resolved = resolver_.resolve(e, wanted);
    Term result = resolved ? std::move(*resolved) : unresolved(e, wanted);
    return wanted == Type::timestamp ? as_time(std::move(result)) : std::move(result);
  }

  /// `role` is a letter of Signature::parameters.
  Term argument(const Expression& e, char role, Type wanted) {
    switch (role) {
      case 'x': return term(e);
      case 'u': return word(e.text, e.at);
      case 't': return term(e, Type::timestamp);
      case 'f': return as_float(term(e));
      case 'b': return wrapped("boolean", term(e), Type::boolean);
      default: return term(e, wanted);
    }
  }

 private:
  Term fail(const char* which, const Expression& e, std::string message, std::string_view hint) {
    diagnostics_.error(which, e.at, std::move(message)).help = hint;
    return {nodes::null(e.at)};
  }

  Term unresolved(const Expression& e, Type wanted) {
    switch (e.kind) {
      case Kind::null: return {nodes::null(e.at)};
      case Kind::boolean: return {nodes::boolean(e.text == "TRUE", e.at), Type::boolean};
      case Kind::number: return number(e, e.text);
      case Kind::string: return {nodes::text(e.text, e.at), Type::string};
      case Kind::interval: return interval(e);
      case Kind::operation: return operation(e, wanted);
      case Kind::call: return is_cast(e) ? cast(e) : function(e, wanted);
      case Kind::column:
      case Kind::star: break;
    }
    return fail(code::invalid, e, fmt::format("`{}` is not allowed here", canonical_text(e)), "write a single value");
  }

  Term number(const Expression& e, const std::string& text) {
    const auto reads = [&](auto& value) {
      return std::from_chars(text.data(), text.data() + text.size(), value).ec == std::errc();
    };
    const bool is_integer = text.find_first_of(".eE") == std::string::npos;
    if (std::int64_t value = 0; is_integer && reads(value)) return integer(value, e.at);
    if (double value = 0; !is_integer && reads(value)) return {{vpl::FloatLiteral{value, text}, e.at}, Type::number};
    return fail(code::invalid, e, fmt::format("number {} is out of range", text), "integers and floats have 64 bits");
  }

  Term interval(const Expression& e) {
    if (is_months(e))
      return fail(code::unsupported, e, "an interval of months or years can only be added to or subtracted from a time",
                  "use days, or DATE_DIFF('month', a, b)");
    return applied("*", nodes::list(integer(e.amount, e.at), Term{nodes::duration(1, e.at)}), Type::interval, e.at);
  }

  /// Translates the operands, and sets `type` to that of those that give the result its type, if there are any.
  Terms arguments(const Expression& e, std::string_view roles, Type wanted, Type& type) {
    std::vector<Type> compared;
    for (std::size_t i = 0; i < roles.size(); ++i) {
      if (roles[i] == 'c') compared.push_back(apparent_type(e.operands[i]));
    }
    const auto has = [&](Type each) { return std::ranges::count(compared, each) > 0; };
    const Type of_compared =
        has(Type::timestamp) || (has(Type::time_column) && !has(Type::string)) ? Type::timestamp : Type::unknown;
    Terms terms;
    for (std::size_t i = 0; i < roles.size(); ++i)
      terms.push_back(argument(e.operands[i], roles[i], roles[i] == 'c' ? of_compared : wanted));
    for (const char role : {'c', 'v'}) {
      if (roles.find(role) != std::string_view::npos) type = unify(terms, roles, role);
    }
    return terms;
  }

  Term operation(const Expression& e, Type wanted) {
    if (is_arithmetic(e)) return arithmetic(e, wanted);
    if (e.text == "NEGATE") return negated(e, wanted);
    if (e.text.ends_with("CASE")) return choice(e, wanted);
    if (e.text == "IS FALSE") return wrapped("is true", wrapped("not", term(e.operands[0]), {}), Type::boolean);
    if (find_function(e) != nullptr) return function(e, wanted);
    const bool compares = e.operands.size() > 1 && e.text != "AND" && e.text != "OR";
    Type ignored{};
    Terms terms = arguments(e, std::string(e.operands.size(), compares ? 'c' : 'x'), {}, ignored);
    if (e.text == "IN") {
      Terms items(std::make_move_iterator(terms.begin() + 1), std::make_move_iterator(terms.end()));
      terms = nodes::list(std::move(terms[0]), applied("array", std::move(items), {}, e.at));
    }
    return applied(lower_case(e.text), std::move(terms), Type::boolean, e.at);
  }

  Term negated(const Expression& e, Type wanted) {
    if (e.operands[0].kind == Kind::number) return number(e, "-" + e.operands[0].text);
    Term operand = term(e.operands[0], wanted);
    const Type type = operand.type;
    return applied("*", nodes::list(integer(-1, e.at), std::move(operand)), type, e.at);
  }

  Term choice(const Expression& e, Type wanted) {
    const bool is_simple = e.text != "CASE";
    std::string roles = is_simple ? "c" : "";
    while (roles.size() + 1 < e.operands.size()) roles += is_simple ? "cv" : "xv";
    Type type{};
    Terms terms = arguments(e, roles + 'v', wanted, type);
    return applied("case", std::move(terms), type, e.at);
  }

  Term months_added(const Expression& time, std::int64_t months, SourceSpan at) {
    return applied("date_add", nodes::list(word("month", at), integer(months, at), term(time, Type::timestamp)),
                   Type::timestamp, at);
  }

  Term arithmetic(const Expression& e, Type wanted) {
    const Expression &left = e.operands[0], &right = e.operands[1];
    const bool adds = e.text == "+", is_sum = adds || e.text == "-";
    if (is_sum && is_months(right)) return months_added(left, adds ? right.amount : -right.amount, e.at);
    if (adds && is_months(left)) return months_added(right, left.amount, e.at);
    if (wanted != Type::timestamp) wanted = apparent_type(e);
    Terms terms;
    for (const Expression& each : e.operands) terms.push_back(term(each, is_sum ? wanted : Type::unknown));
    const bool has_time = std::ranges::any_of(terms, &is_temporal, &Term::type);
    if (is_sum && (has_time || !adds)) unify(terms, "--", '-');
    const auto count = [&](Type type) { return std::ranges::count(terms, type, &Term::type); };
    Type type = count(Type::number) >= (is_sum ? 1 : 2) ? Type::number : Type::unknown;
    if (has_time)
      type = count(Type::timestamp) == 1 || (adds && count(Type::timestamp) == 2) ? Type::timestamp : Type::interval;
    return applied(e.text, std::move(terms), type, e.at);
  }

  Term function(const Expression& e, Type wanted) {
    const Signature* const signature = find_function(e);
    if (signature == nullptr) reject_function(e, diagnostics_);
    if (signature == nullptr || !check_arguments(*signature, e, diagnostics_)) return {nodes::null(e.at)};
    if (e.is_distinct || e.semantics != Expression::Semantics::unspecified)
      return fail(code::invalid, e, fmt::format("DISTINCT, RUNNING and FINAL do not apply to {}", e.text),
                  "remove the keyword");
    std::string roles;
    while (roles.size() < e.operands.size()) roles += signature->parameter(roles.size());
    Type type = signature->result;
    Terms terms = arguments(e, roles, wanted, type);
    if (!signature->unit.empty())
      terms.insert(terms.begin(), word(signature->unit == "*" ? e.text : signature->unit, e.at));
    if (roles == "tu") std::swap(terms[0], terms[1]);
    if (roles == "xv") terms.push_back({nodes::null(e.at)});  // IF without an alternative
    if (e.text == "ILIKE") {
      for (Term& each : terms) each = wrapped("lower", std::move(each), {});
    }
    return applied(signature->target.empty() ? lower_case(e.text) : std::string(signature->target), std::move(terms),
                   type, e.at);
  }

  Term cast(const Expression& e) {
    const Expression& value = e.operands[0];
    const std::string& name = e.operands[1].text;
    const CastType* const type = find_cast_type(name);
    if (type == nullptr)
      return fail(code::unsupported, e, fmt::format("type {} is not supported", name),
                  "use BOOLEAN, BIGINT, DOUBLE, DECIMAL, VARCHAR, TIMESTAMP or DATE");
    // Dates are days in UTC, whatever the time zone of the input.
    const auto day = name == "DATE" && value.kind == Kind::string ? parse_time(value.text) : std::nullopt;
    Terms terms = nodes::list(day ? Term{{vpl::TimestampLiteral{day->ns, value.text}, e.at}}
                                  : argument(value, type->result == Type::timestamp ? 't' : 'x', {}),
                              word(type->target, e.at));
    const auto size = [&](std::size_t i, std::int64_t usual) {
      return i < e.operands.size() ? number(e.operands[i], e.operands[i].text) : integer(usual, e.at);
    };
    if (type->bits > 0) terms.push_back(integer(type->bits, e.at));
    if (type->target == "decimal") {
      terms.push_back(size(2, 38));
      terms.push_back(size(3, 0));
    }
    Term result = applied(lower_case(e.text), std::move(terms), type->result, e.at);
    if (name == "DATE")
      return applied("date_trunc", nodes::list(word("day", e.at), std::move(result)), type->result, e.at);
    if (type->result != Type::string || e.operands.size() == 2) return result;
    return applied("substring", nodes::list(std::move(result), integer(1, e.at), size(2, 0)), type->result, e.at);
  }

  Resolver& resolver_;
  Diagnostics& diagnostics_;
};

std::string_view aggregate_function(const Signature& signature, const Expression& call, Diagnostics& diagnostics) {
  if (!call.is_distinct || signature.parameters == "c") return signature.target;
  if (call.text == "COUNT" && !call.operands.empty()) return "sql.count_distinct";
  diagnostics.error(code::unsupported, call.at, fmt::format("{}(DISTINCT ...) is not supported", call.text)).help =
      "use DISTINCT with COUNT, MIN or MAX, or remove duplicates with `.distinct` in VPL";
  return signature.target;
}

}  // namespace scalar
}  // namespace

Term translate_term(const Expression& expression, Resolver& resolver, Diagnostics& diagnostics, Type wanted) {
  return scalar::Translator(resolver, diagnostics).term(expression, wanted);
}

vpl::Expression translate_condition(const Expression& expression, Resolver& resolver, Diagnostics& diagnostics) {
  Term term = translate_term(expression, resolver, diagnostics);
  if (term.type != Type::unknown && term.type != Type::boolean)
    diagnostics.error(code::invalid, expression.at, "a condition must be a boolean").help =
        "write a comparison, such as `x > 0`";
  return scalar::wrapped("condition", std::move(term), Type::boolean).value;
}

vpl::Expression with_explicit_null(Term term) { return scalar::wrapped("result", std::move(term), {}).value; }

bool is_aggregate(const Expression& expression) {
  return expression.kind == Expression::Kind::call && find_aggregate(expression.text) != nullptr;
}

AggregateCall aggregate_call(const Expression& call, Resolver& rows, Diagnostics& diagnostics, Type wanted) {
  const Signature& signature = *find_aggregate(call.text);
  if (!check_arguments(signature, call, diagnostics)) return {.function = "count"};
  AggregateCall result{.function = std::string(scalar::aggregate_function(signature, call, diagnostics)),
                       .type = signature.result};
  if (result.function == "count" && (call.operands.empty() || call.operands[0].kind == Expression::Kind::star))
    return result;
  const char role = signature.parameter(0);
  Term value = scalar::Translator(rows, diagnostics).argument(call.operands[0], role, wanted);
  const Type type = value.type;
  if (role == 'n' || role == 'c' || role == 'v') result.type = type;
  if (role == 'n') value = scalar::wrapped("number", std::move(value), type);
  // The strings of a time column are compared as times, and returned as written.
  if (role == 'c' && type == Type::time_column)
    value = scalar::wrapped("time", scalar::wrapped("tag strings", std::move(value), type), type);
  result.argument = Term{with_explicit_null(std::move(value)), type};
  return result;
}

Term translate_aggregate(const Expression& call, Resolver& rows, Diagnostics& diagnostics, Type wanted) {
  AggregateCall parts = aggregate_call(call, rows, diagnostics, wanted);
  return scalar::applied(parts.function, parts.argument ? nodes::list(std::move(*parts.argument)) : scalar::Terms(),
                         parts.type, call.at);
}

}  // namespace varpulis::sql
