#pragma once
#include <set>
#include <vector>

#include "formats/shared/table/random_access_file.h"
#include "formats/xlsx/cell_style.h"
#include "formats/xlsx/xml_part.h"

namespace varpulis::formats::xlsx {

/// What the sheets of a workbook share.
struct Workbook {
  struct Sheet {
    std::string name, part;
    bool is_hidden = false;
  };
  std::vector<Sheet> sheets;  // without those that hold a chart
  std::vector<std::string> strings;
  std::vector<CellStyle> styles;
  bool counts_from_1904 = false;
  bool needs_calculation = false;  // the writer asks Excel to calculate all formulas on loading
};

[[nodiscard]] Result<Workbook> read_workbook(const codec::RandomAccessPtr& file);
/// The names of the parts that describe the Excel tables of a sheet.
[[nodiscard]] Result<std::set<std::string>> table_parts(const codec::RandomAccessPtr& file, const std::string& sheet);
[[nodiscard]] Result<void> parse_part(const codec::RandomAccessPtr& file, const std::string& name,
                                      XmlPart::Handlers handlers);

}  // namespace varpulis::formats::xlsx
