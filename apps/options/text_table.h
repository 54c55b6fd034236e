#pragma once
#include <string>
#include <vector>

namespace varpulis::app {

struct TableColumn {
  std::string heading;
  std::vector<std::string> cells;  // one line each: base/display_width.h
  bool is_number = false;          // stands to the right
  bool is_optional = false;        // left out when all its cells are empty
};

/// Appends one cell to each column.
void add_row(std::vector<TableColumn>& columns, std::vector<std::string> cells);

/// The columns side by side below their headings, `indent` blanks before and none at the ends of lines. All columns have the same number of cells.
[[nodiscard]] std::string text_table(const std::vector<TableColumn>& columns, std::size_t indent = 0);

/// The same as a table in Markdown. Characters that Markdown or HTML would read are escaped.
[[nodiscard]] std::string markdown_table(const std::vector<TableColumn>& columns);

}  // namespace varpulis::app
