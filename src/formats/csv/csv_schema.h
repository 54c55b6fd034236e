#pragma once
// Finds the header of a CSV input, and the names, types and roles of its columns.
#include <optional>
#include <string>
#include <vector>

#include "formats/csv/csv_column.h"
#include "formats/csv/csv_decoder.h"
#include "formats/csv/csv_records.h"
#include "formats/csv/csv_types.h"
#include "formats/csv/csv_verdict.h"
#include "formats/csv/zeek_values.h"

namespace varpulis::codec {

inline constexpr std::string_view zeek_path_field = "_path";

struct CsvSchema {
  CsvLayout layout;
  std::vector<CsvColumn> columns;
  std::optional<std::size_t> type_column;
  std::vector<std::size_t> time_columns;         // in order of precedence
  std::optional<std::size_t> asked_time_column;  // that of `DecodeOptions::time_field`
  // These two save a search through AskedTimes for each row.
  std::optional<std::size_t> sql_time_column;
  bool lacks_optional_time = false;
  std::string zeek_path;  // the value of `zeek_path_field`; empty: there is no such field
  std::optional<ZeekValues> zeek_values;

  /// Whether there is a cell for each column. It adds the cells of nameless columns, and removes surplus empty ones.
  [[nodiscard]] bool fit(std::vector<CsvCell>& cells, const DecodeOptions& options) const {
    if (cells.size() == columns.size()) [[likely]]
      return true;
    return !options.counts_like_0_1 && pad_or_trim(cells);
  }
  /// Replaces the inferred types by those of an earlier run.
  void use_types_of(const CsvVerdict& verdict, Faults& faults);

 private:
  [[nodiscard]] bool pad_or_trim(std::vector<CsvCell>& cells) const;
};

/// The parts of the decoder that read_csv_schema() uses.
struct CsvSchemaContext {
  const DecodeOptions& options;
  const CsvOptions& csv;
  const std::optional<CsvVerdict>& restored;  // replaces the inference of layout and types
  Faults& faults;
  CsvRecords& records;
  CsvCellWriter& writer;
  CsvPlace& place;
};

/// Samples the start of the input, and advances `used` and the place to the first data record.
/// False: more input is needed, or an error was reported.
[[nodiscard]] bool read_csv_schema(const CsvSchemaContext& context, const Chunk& chunk, std::size_t& used,
                                   CsvSchema& schema);

}  // namespace varpulis::codec
