// Every operation becomes one call, which sema/lower_sql.h binds. Events have no schema, so types are checked at run
// time. The types here decide which strings are parsed as times, and keep the meaning of dates and decimals.
#include "sql/scalar.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "base/time.h"
#include "sql/codes.h"
#include "sql/signatures.h"
#include "sql/terms.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {
namespace scalar {

using Kind = Expression::Kind;
using terms::applied, terms::as_float, terms::as_text, terms::as_time, terms::integer, terms::is_temporal,
    terms::lower_case, terms::natural_number, terms::Terms, terms::without_float_error, terms::word, terms::wrapped;

bool is_months(const Expression& e) { return e.kind == Kind::interval && e.text == "MONTH"; }
bool is_cast(const Expression& e) { return (e.text == "CAST" || e.text == "TRY_CAST") && e.operands.size() > 1; }
bool is_arithmetic(const Expression& e) { return e.kind == Kind::operation && e.text.find_first_of("+-*/%") == 0; }

bool is_whole_days(const Expression& e) {
  if (e.kind == Kind::operation && (e.text == "*" || e.text == "NEGATE"))
    return std::ranges::any_of(e.operands, is_whole_days);
  return e.kind == Kind::interval && (is_months(e) || e.amount % ns_per_day == 0);
}

Type literal_type(std::string_view digits) {
  const std::size_t scale = digits.size() - digits.find('.') - 1;
  if (digits.find_first_of("eE") != std::string_view::npos || scale > decimal_scale_max) return Type::number;
  return {.kind = Type::Kind::number, .form = Type::Form::exact, .scale = static_cast<std::uint8_t>(scale)};
}

/// The type as far as the syntax shows it, so that no operand is resolved twice. Intervals count as timestamps.
Type apparent_type(const Expression& e) {
  if (e.kind == Kind::interval) return Type::timestamp;
  if (e.kind == Kind::string) return parse_time(e.text) ? Type::time_column : Type::string;
  if (e.kind != Kind::call && e.kind != Kind::operation) return Type::unknown;
  if (is_arithmetic(e) || e.text == "NEGATE")
    return std::ranges::count(e.operands, Type::timestamp, &apparent_type) > 0 ? Type::timestamp : Type::unknown;
  if (const CastType* const type = is_cast(e) ? find_cast_type(e.operands[1].text) : nullptr)
    return {type->result.kind};
  const Signature* const function = find_function(e);
  return function != nullptr ? Type{function->result.kind} : Type::unknown;
}

/// Gives the operands whose role is `role` one type where times are among them, and returns their common type.
Type unify(Terms& terms, std::string_view roles, char role) {
  const auto any_is = [&](Type type) {
    for (std::size_t i = 0; i < terms.size(); ++i) {
      if (roles[i] == role && terms[i].type.kind == type.kind) return true;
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
    common = common_type(common.value_or(term.type), term.type);
  }
  return common.value_or(Type::unknown);
}

/// `+`, `-`, `*` or `%` with a decimal. Where the types do not give the scale, the values do.
Term decimal_arithmetic(const std::string& op, Terms operands, SourceSpan at) {
  const Type a = operands[0].type, b = operands[1].type;
  const Type type = Type::decimal(op == "*" ? a.scale + b.scale : std::max(a.scale, b.scale),
                                  !a.has_known_scale() || !b.has_known_scale());
  if (op == "%" || !type.has_known_scale()) return applied("exact " + op, std::move(operands), type, at);
  return without_float_error(applied(op, std::move(operands), type, at));
}

/// Narrows the type of the result of a function that keeps dates or decimals.
Type narrowed_type(const Expression& call, std::string_view target, const Terms& operands, Type type) {
  if (operands.empty()) return type;
  if ((target == "date_trunc" || target == "date_add") && operands.back().type == Type::date) {
    const std::string unit = ascii_upper(call.operands[0].text);
    return target == "date_trunc" || is_among(unit, {"DAY", "WEEK", "MONTH", "QUARTER", "YEAR"}) ? Type::date : type;
  }
  const Type first = operands[0].type;
  if (target == "nullif" && type.is_decimal()) return first;
  if (!first.is_decimal() || !is_among(target, {"round", "truncate", "floor", "ceil"})) return type;
  const std::optional<std::int64_t> digits = operands.size() == 1 ? 0 : natural_number(call.operands[1]);
  return digits && (*digits <= first.scale) ? Type::decimal(*digits) : first;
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
      case 's': return is_in_zone(e) ? local_time(e) : as_text(term(e));
      case 'l': return is_in_zone(e) ? local_time(e) : term(e, Type::timestamp);
      case 'u': return word(e.text, e.at);
      case 't': return term(e, Type::timestamp);
      case 'f': return as_float(term(e));
      case 'b': return wrapped("boolean", term(e), Type::boolean);
      default: return term(e, wanted);
    }
  }

 private:
  Term fail(const char* which, const Expression& e, std::string message, std::string_view hint) {
    return terms::failed(diagnostics_, which, e.at, std::move(message), hint);
  }

  static bool is_in_zone(const Expression& e) {
    return e.kind == Kind::call && e.text == "AT_TIMEZONE" && e.operands.size() == 2;
  }

  /// What clocks show in the zone, as a time in UTC.
  Term local_time(const Expression& e) {
    Terms operands = nodes::list(term(e.operands[0], Type::timestamp), Term{nodes::text("UTC", e.at)});
    operands.push_back(term(e.operands[1]));
    return applied("convert_tz", std::move(operands), Type::timestamp, e.at);
  }

  Term unresolved(const Expression& e, Type wanted) {
    switch (e.kind) {
      case Kind::null: return {nodes::null(e.at)};
      case Kind::boolean: return {nodes::boolean(e.text == "TRUE", e.at), Type::boolean};
      case Kind::number: return number(e, e.text);
      case Kind::string: return {nodes::text(e.text, e.at), Type::string};
      case Kind::interval: return interval(e);
      case Kind::operation: return operation(e, wanted);
      case Kind::call: return is_cast(e) ? terms::cast(e, resolver_, diagnostics_) : function(e, wanted);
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
    if (double value = 0; !is_integer && reads(value))
      return {{vpl::FloatLiteral{value, text}, e.at}, literal_type(text)};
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
    if (is_among(e.text, {"=", "<>", "IN", "IS DISTINCT FROM", "SIMPLE CASE", "DECODE", "NULLIF"}))
      check_labels(e, roles, terms);
    for (const char role : {'c', 'v'}) {
      if (roles.find(role) != std::string_view::npos) type = unify(terms, roles, role);
    }
    return terms;
  }

  /// Warns of a literal that is compared with CLASSIFIER() and names no pattern variable.
  void check_labels(const Expression& e, std::string_view roles, const Terms& terms) {
    const std::vector<Identifier>* const labels = terms[0].type.labels ? terms[0].type.labels : terms[1].type.labels;
    if (labels == nullptr || (terms[0].type.labels == nullptr && terms.size() > 2)) return;
    for (std::size_t i = 0; i < roles.size(); ++i) {
      const Expression& literal = e.operands[i];
      if (roles[i] != 'c' || literal.kind != Kind::string) continue;
      if (std::ranges::count(*labels, literal.text, &Identifier::canonical) == 0)
        return warn_of_label(literal, *labels);
    }
  }

  void warn_of_label(const Expression& literal, const std::vector<Identifier>& labels) {
    std::vector<std::string> names(labels.size());
    std::ranges::transform(labels, names.begin(), &Identifier::canonical);
    const std::string upper = ascii_upper(literal.text);
    const bool differs_in_case = std::ranges::count(names, upper) > 0;
    diagnostics_
        .warning(code::misleading, literal.at,
                 fmt::format(
                     "CLASSIFIER() never equals {}: {}", canonical_text(literal),
                     differs_in_case ? "it returns unquoted names in upper case" : "the pattern has no such variable"))
        .help = differs_in_case ? fmt::format("write '{}'", upper)
                                : fmt::format("its values are '{}'", fmt::join(names, "', '"));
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
    return applied(e.text == "DECODE" ? "decode" : "case", std::move(terms), type, e.at);
  }

  Term months_added(const Expression& time, std::int64_t months, SourceSpan at) {
    Term start = term(time, Type::timestamp);
    const Type type = start.type == Type::date ? Type::date : Type::timestamp;
    return applied("date_add", nodes::list(word("month", at), integer(months, at), std::move(start)), type, at);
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
    const auto count = [&](Type type) {
      return std::ranges::count(terms, type.kind, [](const Term& each) { return each.type.kind; });
    };
    const bool has_number = count(Type::number) > 0 || left.kind == Kind::number || right.kind == Kind::number;
    if (is_sum && has_number && count(Type::timestamp) > 0 && count(Type::interval) == 0)
      return fail(code::invalid, e, fmt::format("cannot apply `{}` to a time and a number", e.text),
                  fmt::format("write an interval, as in `t {} INTERVAL '1' DAY`", e.text));
    if (!has_time && e.text != "/" && std::ranges::any_of(terms, &Type::is_decimal, &Term::type))
      return decimal_arithmetic(e.text, std::move(terms), e.at);
    if (is_sum && (has_time || !adds)) unify(terms, "--", '-');
    Type type = count(Type::number) >= (is_sum ? 1 : 2) ? Type::number : Type::unknown;
    if (terms[0].type == Type::integer && terms[1].type == Type::integer) type = Type::integer;
    if (has_time)
      type = count(Type::timestamp) == 1 || (adds && count(Type::timestamp) == 2) ? Type::timestamp : Type::interval;
    if (std::ranges::count(terms, Type::date, &Term::type) == 1 && std::ranges::any_of(e.operands, is_whole_days))
      type = Type::date;
    return applied(e.text, std::move(terms), type, e.at);
  }

  Term function(const Expression& e, Type wanted) {
    const Signature* const signature = find_function(e);
    if (signature == nullptr) reject_function(e, diagnostics_);
    if (signature == nullptr || !check_arguments(*signature, e, diagnostics_)) return {nodes::null(e.at)};
    if (e.is_distinct || e.semantics != Expression::Semantics::unspecified)
      return fail(code::invalid, e, fmt::format("DISTINCT, RUNNING and FINAL do not apply to {}", e.text),
                  "remove the keyword");
    if (e.text == "DECODE") return choice(e, wanted);
    std::string roles;
    while (roles.size() < e.operands.size()) roles += signature->parameter(roles.size());
    Type type = signature->result;
    Terms terms = arguments(e, roles, wanted, type);
    const std::string target = signature->target.empty() ? lower_case(e.text) : std::string(signature->target);
    if (roles == "tu") std::swap(terms[0], terms[1]);
    type = narrowed_type(e, target, terms, type);
    if (!signature->unit.empty())
      terms.insert(terms.begin(), word(signature->unit == "*" ? e.text : signature->unit, e.at));
    return call_of(e, target, std::move(terms), type);
  }

  /// Adapts the operands of the functions that have no target of their own.
  static Term call_of(const Expression& e, const std::string& target, Terms terms, Type type) {
    if (target == "case" && terms.size() == 2) terms.push_back({nodes::null(e.at)});
    if (e.text == "ILIKE") {
      for (Term& each : terms) each = wrapped("lower", std::move(each), {});
    }
    if (e.text == "CONCAT_WS") {
      Term separator = std::move(terms.front());
      terms.erase(terms.begin());
      Term values = applied("array", std::move(terms), {}, e.at);
      return applied(target, nodes::list(std::move(values), std::move(separator)), type, e.at);
    }
    if (target == "%" && std::ranges::any_of(terms, &Type::is_decimal, &Term::type))
      return decimal_arithmetic(target, std::move(terms), e.at);
    if (target != "round" || !type.is_decimal()) return applied(target, std::move(terms), type, e.at);
    if (terms.size() == 1) terms.push_back(integer(0, e.at));
    return applied("decimal", std::move(terms), type, e.at);
  }

  Resolver& resolver_;
  Diagnostics& diagnostics_;
};

}  // namespace scalar
}  // namespace

Term translate_term(const Expression& expression, Resolver& resolver, Diagnostics& diagnostics, Type wanted) {
  return scalar::Translator(resolver, diagnostics).term(expression, wanted);
}

Term terms::argument(const Expression& value, char role, Resolver& resolver, Diagnostics& diagnostics, Type wanted) {
  return scalar::Translator(resolver, diagnostics).argument(value, role, wanted);
}

vpl::Expression translate_condition(const Expression& expression, Resolver& resolver, Diagnostics& diagnostics) {
  Term term = translate_term(expression, resolver, diagnostics);
  if (term.type != Type::unknown && term.type != Type::boolean)
    diagnostics.error(code::invalid, expression.at, "a condition must be a boolean").help =
        "write a comparison, such as `x > 0`";
  return terms::wrapped("condition", std::move(term), Type::boolean).value;
}

vpl::Expression with_explicit_null(Term term) { return terms::wrapped("result", std::move(term), {}).value; }

Term as_sort_key(Term term) {
  const Type type = term.type;
  if (type != Type::unknown && type != Type::string) return term;
  return terms::wrapped("sort key", std::move(term), type);
}

}  // namespace varpulis::sql
