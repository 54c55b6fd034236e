#include "expr/kernel_sql.h"

#include "data/decimal.h"
#include "expr/kernel_arithmetic.h"
#include "expr/kernel_compare.h"
#include "expr/kernel_logic.h"

namespace varpulis::expr::sql_kernel {
namespace {

using data::Bitmap;
using data::Column;
using data::ColumnKind;

ColumnKind kind_of(const Datum& datum) {
  if (!datum.is_constant()) return datum.column().kind;
  return datum.constant().is_absent() ? ColumnKind::dynamic : datum.materialize(1)->kind;
}

bool all_are(ColumnKind kind, SqlData operands) {
  return std::ranges::all_of(operands, [kind](const Datum& each) { return kind_of(each) == kind; });
}

bool are_ordered(SqlData operands) {
  const ColumnKind kind = kind_of(operands[0]);
  return kind != ColumnKind::dynamic && kind != ColumnKind::boolean && all_are(kind, operands);
}

Bitmap null_rows(const Datum& datum, std::size_t rows) {
  if (datum.is_constant()) return {rows, datum.constant().is_null()};
  return datum.column().no_nulls() ? Bitmap(rows, false) : datum.column().nulls;
}

Bitmap present_rows(SqlData operands, std::size_t rows) {
  Bitmap present(rows, true);
  for (const Datum& each : operands) {
    if (!each.is_constant()) present = both(std::move(present), each.column().present);
    else if (each.constant().is_missing()) return {rows, false};
  }
  return present;
}

Datum with_null_rows(const Datum& result, const Bitmap& nulls) {
  if (!nulls.any()) return result;
  auto column = std::make_shared<Column>(*result.materialize(nulls.rows()));
  if (column->kind == ColumnKind::boolean) column->truth.subtract(nulls);
  if (column->kind == ColumnKind::dynamic)
    nulls.for_each([&](std::size_t row) { column->values[row] = data::Value::null(); });
  if (!column->all_present()) {
    column->present |= nulls;
    if (column->present.all()) column->present.clear();
  }
  column->nulls = nulls;
  return data::ColumnPtr(std::move(column));
}

Datum connect(bool is_and, SqlData operands, std::size_t rows) {
  Datum result = operands[0];
  for (const Datum& each : operands.subspan(1)) result = combine_rows(is_and, result, each, rows);
  if (result.column().all_present()) return result;
  return with_null_rows(result, present_rows(operands, rows).subtract(result.column().present));
}

/// A test that is never null.
Datum test_result(Bitmap yes, SqlData operands) {
  Bitmap no = present_rows(operands, yes.rows());
  no.subtract(yes);
  return boolean_column({std::move(yes), std::move(no)});
}

/// A timestamp plus or minus a duration, or the difference of two. None if a row overflows or is a negative interval.
std::optional<Datum> time_arithmetic(bool adds, const Column& a, const Column& b) {
  const bool is_shift = b.kind == ColumnKind::duration;
  if (!is_shift && (adds || b.kind != ColumnKind::timestamp)) return std::nullopt;
  auto result = std::make_shared<Column>();
  result->kind = is_shift ? ColumnKind::timestamp : ColumnKind::duration;
  result->rows = a.rows;
  result->present = both(valid_rows(a), valid_rows(b));
  result->words.resize(a.rows);
  for (std::size_t i = 0; i < a.rows; ++i) {
    const std::int64_t x = a.as_integers()[i], y = b.as_integers()[i];
    std::int64_t ns = 0;
    const bool overflows = adds ? __builtin_add_overflow(x, y, &ns) : __builtin_sub_overflow(x, y, &ns);
    if (result->is_missing(i)) ns = 0;
    else if (overflows || (is_shift ? y : ns) < 0) return std::nullopt;
    result->words[i] = static_cast<std::uint64_t>(ns);
  }
  return data::ColumnPtr(std::move(result));
}

/// None unless the operand is an integer constant that is not negative.
std::optional<std::int64_t> natural_constant(const Datum& datum) {
  if (!datum.is_constant() || datum.constant().kind() != data::Kind::integer) return std::nullopt;
  return datum.constant().as_integer() >= 0 ? std::optional(datum.constant().as_integer()) : std::nullopt;
}

bool holds_only(data::Numbers numbers, const Column& column) {
  return column.kind == ColumnKind::number && column.numbers == numbers;
}

bool fits_bits(const Column& column, std::int64_t bits) {
  if (bits >= 64) return true;
  std::uint64_t excess = 0;
  for (const std::uint64_t word : column.words) excess |= (word + (std::uint64_t{1} << (bits - 1))) >> bits;
  return excess == 0;
}

/// The floats convert(x) of a column of numbers.
template <typename Convert>
data::ColumnPtr converted_reals(const Column& column, Convert convert) {
  auto result = std::make_shared<Column>();
  result->kind = ColumnKind::number;
  result->numbers = data::Numbers::reals;
  result->rows = column.rows;
  result->present = column.present;
  result->nulls = column.nulls;
  result->words.resize(column.rows);
  for (std::size_t i = 0; i < column.rows; ++i) {
    const double x = column.is_integer(i) ? static_cast<double>(column.as_integers()[i]) : column.as_reals()[i];
    result->words[i] = std::bit_cast<std::uint64_t>(convert(x));
  }
  return result;
}

/// None if a value exceeds the precision.
std::optional<Datum> cast_to_decimal(const Column& column, std::int64_t precision, std::int64_t scale) {
  const double factor = data::decimal_factor(scale);
  const double end = std::pow(10.0, static_cast<double>(precision) - static_cast<double>(scale));
  bool fits = true;
  data::ColumnPtr result = converted_reals(column, [&](double x) {
    const double rounded = data::rounded_decimal(x, factor);
    fits = fits && std::fabs(rounded) < end;
    return rounded;
  });
  return fits ? std::optional<Datum>(std::move(result)) : std::nullopt;
}

}  // namespace

std::optional<Datum> cast(const SqlSite&, SqlData operands, std::size_t) {
  const Column& column = operands[0].column();
  const std::string_view type = operands[1].constant().as_text();
  const auto size = [&](std::size_t k) { return operands[k].constant().as_integer(); };
  if ((type == "varchar" && column.kind == ColumnKind::text) ||
      (type == "boolean" && column.kind == ColumnKind::boolean) ||
      (type == "timestamp" && column.kind == ColumnKind::timestamp) ||
      (type == "double" && holds_only(data::Numbers::reals, column)) ||
      (type == "int" && holds_only(data::Numbers::integers, column) && fits_bits(column, size(2))))
    return operands[0];
  if (column.kind != ColumnKind::number) return std::nullopt;
  if (type == "double") return converted_reals(column, std::identity());
  return type == "decimal" ? cast_to_decimal(column, size(2), size(3)) : std::nullopt;
}

std::optional<Datum> decimal(const SqlSite&, SqlData operands, std::size_t) {
  const std::optional<std::int64_t> scale = operands.size() > 1 ? natural_constant(operands[1]) : std::nullopt;
  if (!scale || !holds_only(data::Numbers::reals, operands[0].column())) return std::nullopt;
  const double factor = data::decimal_factor(*scale);
  return converted_reals(operands[0].column(), [factor](double x) { return data::rounded_decimal(x, factor); });
}

std::optional<Datum> substring(const SqlSite&, SqlData operands, std::size_t) {
  const std::optional<std::int64_t> length = operands.size() > 2 ? natural_constant(operands[2]) : std::nullopt;
  if (!length || natural_constant(operands[1]) != 1 || operands[0].column().kind != ColumnKind::text)
    return std::nullopt;
  const auto fits = [most = *length](const data::TextView& text) {
    return std::cmp_less_equal(text.view().size(), most);
  };
  return std::ranges::all_of(operands[0].column().texts, fits) ? std::optional(operands[0]) : std::nullopt;
}

Datum with_nulls(const Datum& result, SqlData operands, std::size_t rows) {
  const auto is_value = [](const Datum& each) { return each.is_constant() && !each.constant().is_absent(); };
  const bool is_passed_on = !result.is_constant() && result.column_pointer() == operands[0].column_pointer();
  if (is_passed_on && std::ranges::all_of(operands.subspan(1), is_value)) return result;
  Bitmap nulls(rows, false);
  for (const Datum& each : operands) nulls |= null_rows(each, rows);
  return with_null_rows(result, nulls &= present_rows(operands, rows));
}

std::optional<Datum> identity(const SqlSite&, SqlData operands, std::size_t) { return operands[0]; }

std::optional<Datum> number(const SqlSite&, SqlData operands, std::size_t) {
  return all_are(ColumnKind::number, operands) ? std::optional(operands[0]) : std::nullopt;
}

std::optional<Datum> comparison(const SqlSite& site, SqlData operands, std::size_t rows) {
  if (!are_ordered(operands)) return std::nullopt;
  return compare_rows(site.operation.op, operands[0], operands[1], rows);
}

std::optional<Datum> between(const SqlSite&, SqlData operands, std::size_t rows) {
  if (!are_ordered(operands)) return std::nullopt;
  const auto at_most = [rows](const Datum& a, const Datum& b) {
    return with_nulls(compare_rows(BinaryOperator::less_equal, a, b, rows), std::array{a, b}, rows);
  };
  return connect(true, std::array{at_most(operands[1], operands[0]), at_most(operands[0], operands[2])}, rows);
}

std::optional<Datum> membership(const SqlSite& site, SqlData operands, std::size_t) {
  if (!site.set || !are_ordered(std::array{operands[0], Datum(operands[1].constant().as_array().front())}))
    return std::nullopt;
  return site.set->contains_rows(operands[0].column(), false);
}

std::optional<Datum> arithmetic(const SqlSite& site, SqlData operands, std::size_t rows) {
  const BinaryOperator op = site.operation.op;
  if (all_are(ColumnKind::number, operands)) return arithmetic_rows(op, operands[0], operands[1], rows);
  if (op > BinaryOperator::subtract || kind_of(operands[0]) != ColumnKind::timestamp) return std::nullopt;
  return time_arithmetic(op == BinaryOperator::add, *operands[0].materialize(rows), *operands[1].materialize(rows));
}

std::optional<Datum> connective(const SqlSite& site, SqlData operands, std::size_t rows) {
  if (!all_are(ColumnKind::boolean, operands)) return std::nullopt;
  return connect(site.operation.op == BinaryOperator::logical_and, operands, rows);
}

std::optional<Datum> negation(const SqlSite&, SqlData operands, std::size_t rows) {
  ThreeValued values = three_valued(operands[0], rows);
  std::swap(values.yes, values.no);
  return all_are(ColumnKind::boolean, operands) ? std::optional(boolean_column(std::move(values))) : std::nullopt;
}

std::optional<Datum> is_true(const SqlSite&, SqlData operands, std::size_t) {
  if (!all_are(ColumnKind::boolean, operands)) return std::nullopt;
  return operands[0].column().no_nulls() ? operands[0] : test_result(operands[0].column().truth, operands);
}

std::optional<Datum> is_null(const SqlSite&, SqlData operands, std::size_t rows) {
  return test_result(null_rows(operands[0], rows), operands);
}

std::optional<Datum> function(const SqlSite& site, SqlData operands, std::size_t rows) {
  if (site.function->columns == nullptr || !present_rows(operands, rows).all()) return std::nullopt;
  std::vector<data::ColumnPtr> columns;
  for (const Datum& each : operands) columns.push_back(each.materialize(rows));
  const data::ColumnPtr result = site.function->columns(columns, rows);
  return result ? std::optional(result) : std::nullopt;
}

}  // namespace varpulis::expr::sql_kernel
