#pragma once
// The strings, sets and vectors of Zeek's tab-separated logs.
#include <string>
#include <string_view>
#include <vector>

#include "formats/csv/csv_layout.h"

namespace varpulis::codec {

/// Decodes cells to the values that Zeek's JSON writer has for them.
class ZeekValues {
 public:
  /// `sample` is the beginning of the log. Without `has_arrays`, a set or vector is one string.
  ZeekValues(std::string_view sample, const CsvLayout& layout, bool has_arrays);

  /// Writes a cell of the string column `index`. False: the cell needs no decoding, and nothing was written.
  bool write(std::string_view cell, std::size_t index, data::ColumnBuilder& values, std::size_t row) const;

 private:
  [[nodiscard]] data::Value element(std::string_view text) const;
  [[nodiscard]] data::Value elements(std::string_view cell) const;

  std::string unset_, empty_, separator_ = ",";
  std::vector<bool> is_container_;  // by column
  bool has_arrays_;
};

/// Whether a name in `#types` is that of a set or vector.
[[nodiscard]] bool is_zeek_container(std::string_view type);

}  // namespace varpulis::codec
