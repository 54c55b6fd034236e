#pragma once
// The first of two passes over a sheet. Rows omit their empty cells, the declared dimension is often wrong, and merged
// ranges follow the cells. This pass also finds any damage before the first event.
#include <map>
#include <set>

#include "codec/format.h"
#include "formats/xlsx/cell_reader.h"

namespace varpulis::formats::xlsx {

struct SheetSurvey {
  /// With the legacy conversion, it finds only the columns and the errors.
  [[nodiscard]] static Result<SheetSurvey> of(const codec::RandomAccessPtr& file, const Workbook& book,
                                              const std::string& part, codec::Conversion conversion);

  [[nodiscard]] bool is_total(const SheetCell& cell) const;
  /// Tells the user where the events differ from the stored cells.
  [[nodiscard]] std::vector<std::string> notes() const;

  using Position = std::pair<std::size_t, std::size_t>;  // row and column
  std::size_t first_column = SIZE_MAX, last_column = 0;  // that have values
  std::size_t errors = 0;
  bool has_placeholders = false;           // no formula was calculated, and each has the result 0
  std::map<Position, std::size_t> merged;  // the last row of each range of several rows, by its first cell
  std::map<Position, std::size_t> totals;  // the last column of each totals row, by its first cell
  std::set<std::size_t> drifting_columns;  // whose times fall ever further behind whole minutes
  std::set<std::size_t> elapsed_columns;   // whose numbers are mostly elapsed times
  std::size_t unformatted_times = 0;       // the other numbers in these columns
};

}  // namespace varpulis::formats::xlsx
