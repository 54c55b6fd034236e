#pragma once
// A sheet shares the layout rules of CSV, but its cells have types. Quotes carry them: a text cell that begins like a
// number or a date is quoted, so an unquoted cell that begins so is a stored number or date, and is never guessed.
#include "formats/csv/csv_column.h"

namespace varpulis::codec {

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

}  // namespace varpulis::codec
