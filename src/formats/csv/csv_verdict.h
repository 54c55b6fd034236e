#pragma once
// What was found out about a CSV input: kept with its place, so that a later run reads the rest alike.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "formats/csv/csv_layout.h"

namespace varpulis::codec {

struct CsvVerdict {
  CsvLayout layout;
  bool knows_times = false;  // rows have times that can be read: a word in place of one makes a record bad
  std::vector<CsvColumnType> types;
};

[[nodiscard]] std::string to_text(const CsvVerdict& verdict);
/// No result for anything that to_text() did not write.
[[nodiscard]] std::optional<CsvVerdict> csv_verdict(std::string_view text);

}  // namespace varpulis::codec
