#pragma once
// Where the table of a CSV text begins: people, spreadsheets and databases write lines above it.
#include <string>
#include <string_view>
#include <vector>

#include "formats/csv/csv_types.h"

namespace varpulis::codec {

struct CsvLayout {
  char delimiter = ',';
  std::uint64_t header_offset = 0;  // bytes before the record with the names
  std::uint64_t header_line = 1;
  std::size_t lines_passed = 0;     // of those above it, the ones in which something stands
  bool has_comments = false;        // lines that begin with # are no records anywhere
  bool has_name_in_front = false;   // the record with the names begins with what it is called, `#fields`
  bool is_verbatim = false;         // as in Zeek, quotes and blanks are part of a cell
  bool has_units = false;           // the record behind the names has the units of the columns
  bool has_header = true;           // false: the record at header_offset is the first event
  bool has_row_names = false;       // records have a cell in front that the header does not name, as R writes them
  std::string no_value;             // what stands in cells without value; empty: nothing special
  std::vector<CsvType> types;       // by column, where lines above the header tell them; `open`: not told
};

/// Finds the table in the beginning of a text. `delimiter` is NUL where it is to be guessed; `header_line` is 0 likewise. A first record that
/// the next one agrees with is the header.
[[nodiscard]] CsvLayout find_csv_layout(std::string_view sample, char delimiter, std::uint64_t header_line);

/// The name of a Zeek log, such as `dns`, from the lines above its header; empty if there is none.
[[nodiscard]] std::string_view zeek_path(std::string_view sample, const CsvLayout& layout);

/// The most frequent of `,` `;` tab and `|`, or a comma.
[[nodiscard]] char guess_csv_delimiter(std::string_view header);

}  // namespace varpulis::codec
