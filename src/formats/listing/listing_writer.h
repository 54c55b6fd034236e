#pragma once
#include <memory>
#include <string>

#include "codec/writer.h"

namespace varpulis::codec {

/// The original's listing: `<prefix>T<separator>{"field": Int(1)}` per row. It has no place for marks.
struct DebugListing {
  std::string prefix;     // "OUTPUT EVENT: " or "  - "
  std::string separator;  // " - " or ": "
};
[[nodiscard]] std::unique_ptr<OutputWriter> make_debug_listing_writer(DebugListing listing);

/// For a terminal: time, type and `field: value`, a row a line. Columns are as wide as what they have held so far, up
/// to a bound, so that rows of one type mostly stand below each other.
[[nodiscard]] std::unique_ptr<OutputWriter> make_terminal_writer(bool has_colour);

/// An aligned table with a column for each field that any of its rows has. Holds back up to table_rows_max rows, then writes a table.
inline constexpr std::size_t table_rows_max = 1000;
[[nodiscard]] std::unique_ptr<OutputWriter> make_table_writer();

}  // namespace varpulis::codec
