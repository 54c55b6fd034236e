#include "formats/csv/csv_row_filter.h"

#include <algorithm>

namespace varpulis::codec {
namespace {

/// False also if it takes a full conversion to tell.
bool cell_fails_bound(const CsvCell& cell, const CsvColumn& column, const FieldBound& bound) {
  if (cell.text.empty() || column.is_watched || column.type.amounts) return false;
  const CsvType type = column.type.type;
  if (bound.constant.kind() == data::Kind::text) {
    const bool is_equality = !bound.accepts_less && !bound.accepts_greater;
    return type == CsvType::text && is_equality && cell.text != bound.constant.as_text();
  }
  if (!bound.constant.is_number() || !cell.in_input || column.type.mark == DecimalMark::comma) return false;
  constexpr std::size_t exact_digits_max = 15;  // such an integer is the same number as a float
  if ((type != CsvType::integer && type != CsvType::real) || cell.text.size() > exact_digits_max) return false;
  const char* const begin = cell.text.data();
  const ValueSpan span{begin, static_cast<std::uint32_t>(cell.text.size()), shape_of(begin, begin + cell.text.size())};
  if (span.shape != ValueSpan::Shape::integer && span.shape != ValueSpan::Shape::decimal) return false;
  const Number number = number_of(span);
  const double value = number.is_integer ? static_cast<double>(number.as_integer()) : number.as_real();
  const double constant = bound.constant.as_double();
  return (value < constant && !bound.accepts_less) || (value == constant && !bound.accepts_equal) ||
         (value > constant && !bound.accepts_greater);
}

}  // namespace

CsvRowFilter::CsvRowFilter(const RowFilters& filters, const std::string& event_type, std::span<const CsvColumn> columns)
    : columns_(columns) {
  constexpr std::size_t alternatives_max = 4;
  constexpr std::ptrdiff_t initial_credit = 16;
  const auto found = filters.alternatives_by_type.find(event_type);
  if (!filters.is_complete || found == filters.alternatives_by_type.end() || found->second.size() > alternatives_max)
    return;
  for (const std::vector<FieldBound>& bounds : found->second) {
    std::vector<Test>& tests = alternatives_.emplace_back();
    for (const FieldBound& bound : bounds) {
      const auto column = std::ranges::find(columns, bound.field, &CsvColumn::name);
      if (column == columns.end()) return;
      tests.push_back({static_cast<std::size_t>(column - columns.begin()), &bound});
    }
    if (tests.empty()) return;
  }
  credit_ = initial_credit;
}

bool CsvRowFilter::reads(std::size_t column) const {
  return std::ranges::any_of(alternatives_, [column](const std::vector<Test>& tests) {
    return std::ranges::find(tests, column, &Test::column) != tests.end();
  });
}

bool CsvRowFilter::rejects(CsvRecords& records) {
  constexpr std::ptrdiff_t cost_of_passing = 4;
  const auto fails = [&](const Test& test) {
    return cell_fails_bound(records.cell(test.column), columns_[test.column], *test.bound);
  };
  const bool is_rejected = std::ranges::all_of(
      alternatives_, [&](const std::vector<Test>& tests) { return std::ranges::any_of(tests, fails); });
  credit_ += is_rejected ? 1 : -cost_of_passing;
  return is_rejected;
}

}  // namespace varpulis::codec
