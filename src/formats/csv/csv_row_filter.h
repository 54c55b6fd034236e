#pragma once
// Late conversion: in a row that the program's first filter will reject, the other columns get placeholders. The row
// keeps its position, time and filter columns, so the program still evaluates and counts it.
#include <span>

#include "formats/csv/csv_column.h"
#include "formats/csv/csv_records.h"
#include "formats/shared/table/row_filters.h"
#include "formats/shared/text/value_span.h"

namespace varpulis::codec {

class CsvRowFilter {
 public:
  /// Rejects nothing.
  CsvRowFilter() = default;
  /// `filters` and `columns` outlive it.
  CsvRowFilter(const RowFilters& filters, const std::string& event_type, std::span<const CsvColumn> columns);

  /// False also once most rows have passed, because the test then costs more than it saves.
  [[nodiscard]] bool is_active() const { return credit_ > 0; }
  [[nodiscard]] bool reads(std::size_t column) const;
  /// Whether the current record certainly fails. Requires is_active().
  [[nodiscard]] bool rejects(CsvRecords& records);

 private:
  struct Test {
    std::size_t column;
    const FieldBound* bound;
  };

  const FirstFilter* filter_ = nullptr;
  std::span<const CsvColumn> columns_;
  std::vector<std::vector<Test>> alternatives_;
  std::ptrdiff_t credit_ = 0;
};

/// Writes a constant of the column's type in place of a cell, given with its blanks and quotes. False: the cell must
/// be converted, because that may be counted or reported.
[[nodiscard]] inline bool write_csv_placeholder(std::string_view raw, const CsvColumn& column,
                                                data::ColumnBuilder& values, std::size_t row) {
  if (raw.empty() || column.is_watched || column.type.amounts) return false;
  const CsvType type = column.type.type;
  if (type == CsvType::text) return values.text_view(row, ""), true;
  if (column.type.mark == DecimalMark::comma) return false;
  const ValueSpan::Shape shape = shape_of(&raw.front(), &raw.back() + 1);
  const bool is_integer = shape == ValueSpan::Shape::integer;
  if (type == CsvType::integer && is_integer) return values.integer(row, 0), true;
  if (type == CsvType::real && (is_integer || shape == ValueSpan::Shape::decimal)) return values.real(row, 0), true;
  return false;
}

}  // namespace varpulis::codec
