#include "expr/sql_remarks.h"

#include <fmt/format.h>

#include "catalog/sql_remarks.h"
#include "data/decimal.h"
#include "data/typed_text.h"
#include "expr/suspects.h"

namespace varpulis::expr {
namespace {
namespace sql_watch {

using catalog::Remark;
using data::Value;
using Watch = SqlSite::Watch;
namespace kinds = catalog::sql_remark;

bool is_constant_of(data::Kind kind, const ExpressionPtr& operand) {
  return operand->constant() != nullptr && operand->constant()->kind() == kind;
}

Watch watch_of(const SqlSite& site, const std::vector<ExpressionPtr>& operands) {
  const std::string_view name = site.operation.name;
  const BinaryOperator op = site.operation.op;
  if (name == "sort key" || name == "between" || op == BinaryOperator::less || op == BinaryOperator::less_equal ||
      op == BinaryOperator::greater || op == BinaryOperator::greater_equal) {
    if (std::ranges::any_of(operands, [](const ExpressionPtr& each) { return kinds::is_cast(each->text()); }))
      return Watch::nothing;
    return name == "sort key" ? Watch::sort_key : Watch::order;
  }
  if (op == BinaryOperator::divide && !is_constant_of(data::Kind::real, operands[0]) &&
      !is_constant_of(data::Kind::real, operands[1]))
    return Watch::division;
  const bool has_scale =
      ((name == "cast" || name == "try_cast") && operands.size() == 4) || (name == "decimal" && operands.size() == 2);
  return has_scale && is_constant_of(data::Kind::integer, operands.back()) ? Watch::decimal : Watch::nothing;
}

bool is_plain_text(const Value& value) { return value.kind() == data::Kind::text && value.as_amount() == nullptr; }

/// The position of the first operand that is misordered against another, and that one's. BETWEEN does not compare its
/// bounds; otherwise neighbors suffice.
std::optional<std::pair<std::size_t, std::size_t>> misordered(const SqlSite& site, SqlValues x) {
  for (std::size_t k = 1; k < x.size(); ++k) {
    const std::size_t other = site.operation.name == "between" ? 0 : k - 1;
    if (is_plain_text(x[other]) && is_plain_text(x[k]) &&
        catalog::misorders_numbers(x[other].as_text(), x[k].as_text()))
      return std::pair(other, k);
  }
  return std::nullopt;
}

std::optional<Remark::Kind> kind_of_division(const Value& left, const Value& right) {
  const Value &a = data::for_calculation(left), &b = data::for_calculation(right);
  if (!a.is_number() || !b.is_number()) return std::nullopt;
  if (a.kind() == data::Kind::real || b.kind() == data::Kind::real) return Remark::Kind::float_division;
  const bool has_remainder = b.as_integer() != 0 && b.as_integer() != -1 && a.as_integer() % b.as_integer() != 0;
  return has_remainder ? std::optional(Remark::Kind::integer_division) : std::nullopt;
}

bool is_inexact(double x, double factor) {
  return std::fabs(x) * factor >= data::decimal_unscaled_end && !data::decimal_scale_of(x);
}

/// The kinds of division that the types of the columns allow.
std::pair<bool, bool> possible_divisions(SqlData operands) {
  bool of_integers = true, of_floats = false;
  for (const Datum& each : operands) {
    if (each.is_constant()) continue;
    const bool is_number = each.column().kind == data::ColumnKind::number;
    if (!is_number && each.column().kind != data::ColumnKind::dynamic) return {false, false};
    of_integers = of_integers && (!is_number || each.column().numbers != data::Numbers::reals);
    of_floats = of_floats || !is_number || each.column().numbers != data::Numbers::integers;
  }
  return {of_integers, of_floats};
}

void suspect_divisions(const Scope& scope, SqlData operands) {
  auto [seeks_integers, seeks_floats] = possible_divisions(operands);
  for (std::size_t i = 0; i < scope.size() && (seeks_integers || seeks_floats); ++i) {
    const std::optional<Remark::Kind> kind = kind_of_division(operands[0].value(i), operands[1].value(i));
    if (kind && std::exchange(*kind == Remark::Kind::integer_division ? seeks_integers : seeks_floats, false))
      scope.suspect(i, *kind);
  }
}

void suspect_sort_key(const Scope& scope, const data::Column& column) {
  const bool is_text = column.kind == data::ColumnKind::text;
  if (!is_text && column.kind != data::ColumnKind::dynamic) return;
  for (std::size_t i = 0; i < column.rows; ++i) {
    if (!is_text && !is_plain_text(column.values[i])) continue;
    if (kinds::is_quoted_number(is_text ? column.texts[i].view() : column.values[i].as_text()))
      return scope.suspect(i, Remark::Kind::quoted_number);
  }
}

void suspect_decimals(const Scope& scope, const data::Column& column, std::int64_t scale) {
  if (column.kind != data::ColumnKind::number || scale < 0) return;
  const double factor = data::decimal_factor(scale);
  for (std::size_t i = 0; i < column.rows; ++i) {
    if (!column.is_integer(i) && is_inexact(column.as_reals()[i], factor))
      return scope.suspect(i, Remark::Kind::inexact_decimal);
  }
}

}  // namespace sql_watch
}  // namespace

void watch_sql_site(SqlSite& site, const std::vector<ExpressionPtr>& operands) {
  site.watch = sql_watch::watch_of(site, operands);
  if (site.watch != SqlSite::Watch::nothing) site.watched = operands;
}

std::optional<catalog::Remark::Kind> sql_remark_kind(const SqlSite& site, SqlValues values, const data::Value& result) {
  switch (site.watch) {
    case SqlSite::Watch::nothing: break;
    case SqlSite::Watch::order:
      if (sql_watch::misordered(site, values)) return catalog::Remark::Kind::numbers_as_text;
      break;
    case SqlSite::Watch::sort_key:
      if (sql_watch::is_plain_text(result) && catalog::sql_remark::is_quoted_number(result.as_text()))
        return catalog::Remark::Kind::quoted_number;
      break;
    case SqlSite::Watch::division: return sql_watch::kind_of_division(values[0], values[1]);
    case SqlSite::Watch::decimal:
      if (result.kind() == data::Kind::real && values.back().as_integer() >= 0 &&
          sql_watch::is_inexact(result.as_real(), data::decimal_factor(values.back().as_integer())))
        return catalog::Remark::Kind::inexact_decimal;
      break;
  }
  return std::nullopt;
}

catalog::Remark sql_remark(const SqlSite& site, catalog::Remark::Kind kind, SqlValues values,
                           const data::Value& result) {
  std::string subject = site.watched[0]->text(), message;
  if (site.watch == SqlSite::Watch::division) {
    subject.clear();
    write_operand(subject, site.watched[0], Node::tightest);
    write_operand(subject += " / ", site.watched[1], Node::tightest);
    message = fmt::format(
        "`{}` is an integer division in some rows and a float division in others: 15 / 2 is 7, but "
        "15.0 / 2 is 7.5. Hint: divide by a float such as 2.0, or CAST the operands to DOUBLE or BIGINT",
        subject);
  } else if (site.watch == SqlSite::Watch::decimal) {
    message = fmt::format(
        "`{}` as a DECIMAL exceeds the {} digits that are exact; it is rounded to {}. Hint: use a "
        "smaller scale, or BIGINT in the smallest unit",
        subject, data::decimal_digits_max, result.as_real());
  } else if (const auto pair = sql_watch::misordered(site, values)) {
    subject = site.watched[site.watched[pair->first]->constant() == nullptr ? pair->first : pair->second]->text();
    const auto [first, second] = std::minmax({values[pair->first].as_text(), values[pair->second].as_text()});
    message = catalog::sql_remark::text_order_warning(subject,
                                                      fmt::format(R"("{:.40}" sorts before "{:.40}")", first, second));
  } else {
    message = catalog::sql_remark::quoted_number_warning(subject, result.as_text());
  }
  return {.kind = kind,
          .topic = fmt::format("SQL remark {}: {}", static_cast<int>(site.watch), subject),
          .message = std::move(message)};
}

void suspect_sql_rows(const Scope& scope, const SqlSite& site, SqlData operands, const Datum& result) {
  if (scope.context.suspects == nullptr || result.is_constant()) return;
  switch (site.watch) {
    case SqlSite::Watch::nothing: break;
    case SqlSite::Watch::order:
      for (std::size_t k = 1; k < operands.size(); ++k)
        suspect_numbers_as_text(scope, operands[site.operation.name == "between" ? 0 : k - 1], operands[k]);
      break;
    case SqlSite::Watch::sort_key: sql_watch::suspect_sort_key(scope, result.column()); break;
    case SqlSite::Watch::division: sql_watch::suspect_divisions(scope, operands); break;
    case SqlSite::Watch::decimal:
      sql_watch::suspect_decimals(scope, result.column(), operands.back().constant().as_integer());
      break;
  }
}

}  // namespace varpulis::expr
