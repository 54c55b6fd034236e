#pragma once
// CSV (RFC 4180): a header line with the names of the columns, then one event per record. Quoted cells may hold delimiters, doubled quotes
// and line ends. Cells without quotes are trimmed; an empty one is null. What people and programs write above the table is passed over
// (csv_layout.h), as are the header where it comes again and records of delimiters alone. A table may lack its header (csv_header.h).
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "codec/decoder.h"
#include "formats/csv/csv_number.h"

namespace varpulis::codec {

struct RowFilters;

struct CsvOptions {
  char delimiter = '\0';  // NUL: the most frequent of `,` `;` tab and `|` in the header
  /// Column and `int`, `float`, `str`, `bool` or `timestamp`. Other columns take their type from the first rows: what all cells are.
  std::vector<std::pair<std::string, std::string>> column_types;
  /// Declared events: name, and fields with their types as declared. Of the event that the rows are, fields of the types above decide
  /// what column_types leaves open; other types and fields that are no column say nothing.
  struct DeclaredEvent {
    std::string name;
    std::vector<std::pair<std::string, std::string>> fields;
  };
  std::vector<DeclaredEvent> declared;
  DecimalMark decimal = DecimalMark::open;  // settles what the cells leave open
  std::vector<std::string> column_names;    // of a table without header; they replace a header that is there
  bool always_has_header = false;           // a first record that looks like data is the header all the same
  std::uint64_t header_line = 0;            // the line with the names of the columns; 0: to be found
  bool is_sheet = false;                    // the cells have types (sheet_cells.h)
  std::set<std::size_t> elapsed_columns = {};  // of a sheet: SheetText::elapsed_columns()
  bool annotates_elapsed = false;  // the rows become JSON, whose reader decides whether such cells are durations
  /// Set for a lookup table, whose rows have no time and in which a bad cell must not change the type of the others.
  std::function<void(std::uint64_t line, std::string_view column, std::string_view cell)> on_bad_cell = nullptr;
};

/// Decodes CSV. The type of an event is in the column `event_type`, which is no field, else it is `options.event_type`.
/// Event time comes from the first of the columns `options.time_field`, or `@timestamp`, `UtcTime`, `TimeCreated`, `_timestamp`,
/// `timestamp`, that holds one, else it is the epoch; all of them stay fields.
/// The first events come out when the rows that decide the types are there, or the input pauses, unless all types are given.
/// A record of more or fewer cells than the header is bad, as is one with a word for its time where others have a time; a cell that is not of
/// its column's type keeps its own and is counted.
/// Errors: an unknown type name; when reading: no event type. `options`, `faults` and `filters` outlive the decoder.
[[nodiscard]] Result<std::unique_ptr<Decoder>> make_csv_decoder(const DecodeOptions& options, CsvOptions csv,
                                                                Faults& faults, const RowFilters* filters = nullptr);

}  // namespace varpulis::codec
