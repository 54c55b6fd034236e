#include "formats/csv/csv_row_filter.h"

#include <algorithm>

namespace varpulis::codec {
namespace {

/// False also if it takes a full conversion to tell.
bool cell_fails_bound(const CsvCell& cell, const CsvColumn& column, const FieldBound& bound) {
  if (cell.text.empty() || column.is_watched || column.type.amounts) return false;
  const CsvType type = column.type.type;
  if (type == CsvType::text) return bound.rejects_text(cell.text);
  if (!bound.constant.is_number() || !cell.in_input || column.type.mark == DecimalMark::comma) return false;
  if (type != CsvType::integer && type != CsvType::real) return false;
  const char* const begin = cell.text.data();
  const ValueSpan span{begin, static_cast<std::uint32_t>(cell.text.size()), shape_of(begin, begin + cell.text.size())};
  if (span.shape != ValueSpan::Shape::integer && span.shape != ValueSpan::Shape::decimal) return false;
  const Number number = number_of(span);
  return bound.rejects_number(number.is_integer ? static_cast<double>(number.as_integer()) : number.as_real());
}

}  // namespace

CsvRowFilter::CsvRowFilter(const RowFilters& filters, const std::string& event_type, std::span<const CsvColumn> columns)
    : columns_(columns) {
  constexpr std::ptrdiff_t initial_credit = 16;
  const auto found = filters.first_filters.find(event_type);
  if (found == filters.first_filters.end()) return;
  filter_ = &found->second;
  for (const std::vector<MemberBound>& bounds : filter_->alternatives) {
    std::vector<Test>& tests = alternatives_.emplace_back();
    for (const MemberBound& member : bounds) {
      if (!member.members.empty()) continue;
      const auto column = std::ranges::find(columns, member.bound.field, &CsvColumn::name);
      if (column == columns.end()) return;
      tests.push_back({static_cast<std::size_t>(column - columns.begin()), &member.bound});
    }
    if (tests.empty()) return;
  }
  credit_ = initial_credit;
}

bool CsvRowFilter::reads(std::size_t column) const {
  return filter_ != nullptr && filter_->reader_count(columns_[column].name) > 0;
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
