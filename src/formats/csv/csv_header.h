#pragma once
// Judges by the first records of a text whether it is a table, and whether that has a header.
#include <span>
#include <string>
#include <string_view>

#include "formats/csv/csv_layout.h"

namespace varpulis::codec {

struct CsvHeaderHints {
  std::span<const std::string> given_names;  // by the user: there is no header unless the first record is clearly one
  std::span<const std::string> names_read;   // by the program: a record with one of them is a header
  bool is_delimiter_given = false;
  bool is_header_given = false;  // only row names are left to detect
};

/// Sets `has_header` and `has_row_names` of a layout that find_csv_layout() has found in `sample`. There is no header if the first record has
/// the types of the following ones. False: the result may change with further records.
bool judge_csv_header(std::string_view sample, const CsvHeaderHints& hints, CsvLayout& layout);

/// Whether a separator divides most of the text into equal rows, or the text is a single column.
[[nodiscard]] bool is_table(std::string_view sample, std::span<const std::string> names_read);

}  // namespace varpulis::codec
