#pragma once
#include <vector>

#include "formats/shared/table/random_access_file.h"
#include "formats/xlsx/cell_style.h"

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
};

[[nodiscard]] Result<Workbook> read_workbook(const codec::RandomAccessPtr& file);

}  // namespace varpulis::formats::xlsx
