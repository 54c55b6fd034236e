#pragma once
// The names of CSV columns that do not come from a header.
#include <string>
#include <vector>

#include "formats/csv/csv_decoder.h"

namespace varpulis::codec {

/// Names for `columns` columns: those of the option, else the fields of the declared event, and `column1`, `column2`, ... for the rest.
[[nodiscard]] std::vector<std::string> csv_column_names(const CsvOptions& csv, const std::string& event_type,
                                                        std::size_t columns);

/// Reports where those names came from, and whether their number fits. With `has_header` they replace the names of the input.
void report_csv_column_names(const CsvOptions& csv, const std::string& event_type, std::size_t columns, bool has_header,
                             Faults& faults);

/// The names of `a, b, c`.
[[nodiscard]] std::vector<std::string> split_column_names(std::string_view list);

}  // namespace varpulis::codec
