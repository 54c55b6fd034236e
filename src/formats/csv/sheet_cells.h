#pragma once
// A sheet shares the layout rules of CSV, but its cells have types. Quotes carry them: a text cell that begins like a
// number or a date is quoted, so an unquoted cell that begins so is a stored number or date, and is never guessed.
#include <set>

#include "codec/byte_source.h"
#include "formats/csv/csv_column.h"

namespace varpulis::codec {

/// A sheet as CSV. Checkpoints recognize a sheet by that text, so further types are passed beside it.
class SheetText : public ByteSource {
 public:
  /// The columns, counted from 0, whose stored numbers are elapsed times in days.
  [[nodiscard]] virtual std::set<std::size_t> elapsed_columns() const = 0;
};

void append_sheet_text(std::string& out, std::string_view text);

/// Keeps stored numbers from influencing how the text cells of their column are read.
class SheetSample {
 public:
  explicit SheetSample(std::size_t columns) : types_(columns, CsvType::open) {}
  /// Replaces each stored number by one that fits any decimal mark.
  void hide_numbers(std::vector<CsvCell>& cells);
  /// Corrects what was inferred from such cells.
  void settle(std::vector<CsvColumn>& columns) const;

 private:
  std::vector<CsvType> types_;  // of the stored numbers
};

/// Missing: the rules of CSV apply to the cell. `zone` is that of stored dates, or null for UTC.
[[nodiscard]] data::Value sheet_cell_value(const CsvCell& cell, const CsvColumn& column, const TimeZone* zone);

/// The cell as duration_of_cell() accepts it. Missing: it is neither an elapsed time nor a time of day.
[[nodiscard]] data::Value sheet_time_span(const CsvCell& cell, const CsvColumn& column, bool is_elapsed_column);
/// Reports that the program reads a column of elapsed times as numbers.
void report_elapsed_days(const CsvColumn& column, std::string_view event_type, Faults& faults);

}  // namespace varpulis::codec
