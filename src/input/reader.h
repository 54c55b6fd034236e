#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "codec/decoder.h"
#include "codec/input.h"
#include "codec/reader.h"
#include "formats/core_formats.h"
#include "formats/csv/csv_decoder.h"

namespace varpulis::codec {

/// In which order sorting leaves events of equal times.
enum class EqualTimes : std::uint8_t {
  automatic,  // reversed where the input runs backwards, else kept
  keep,
  reverse,
};

/// How times are written, in words: compiled into DecodeOptions when the input is opened.
struct TimeWords {
  std::string event;            // whose times these are; empty: all that are not declared
  std::string field;            // see TimePlace; `none`: no other than the format's own is looked for
  std::string format;           // see TimeFormat
  std::string zone;             // `Europe/Copenhagen`
  bool is_sql_column = false;   // a query names `field`, which may be marked (data/any_case.h)
  bool any_case_event = false;  // `event` matches regardless of ASCII case
  TimeNeed need = TimeNeed::required;
};

/// A table that a SQL program reads from its input.
struct QueriedTable {
  std::string type;
  bool any_case = false;    // records may spell the type in any ASCII case
  bool is_untimed = false;  // other tables have a time column, and nothing needs a time of this one
  friend bool operator==(const QueriedTable&, const QueriedTable&) = default;
};

/// How an input relates to the tables of a SQL program; see table_files.h.
struct SqlFileOptions {
  std::vector<QueriedTable> tables = {};  // empty once the input is assigned
  bool is_partial = false;                // it is a part of a stream, so the absence of a type means nothing
  bool keeps_order = false;               // it has rows that are processed in arrival order, so it is never sorted
  std::string note = {};                  // about the assignment
};

struct ParallelReading;
struct PathInTable;
struct RowFilters;

/// Options for tables and workbooks.
struct TableOptions {
  std::shared_ptr<TableFile> file = {};            // the input itself, in place of the path
  std::shared_ptr<const RowFilters> filters = {};  // rows that fail them may be skipped; null: none may
  std::string sheet = {};                          // a name or a number from 1; empty: the first; `*`: all
  std::string temporary_directory = "/tmp";        // for a copy of a pipe or of a compressed file
  std::string folder = {};                         // whose expansion found the path; it names the event type
  bool may_change_projection = false;              // between two reads, so sorting must keep all columns
  std::optional<data::Map> partitions = {};        // typed for the whole input; none: by the path alone
  std::shared_ptr<const PathInTable> logged = {};  // null: the file is not in a table with a log
  std::string time_column = {};                    // of the whole input; it replaces detection if the file has it
  bool names_sheet = false;                        // in messages and in the field `_sheet`, because others are read too
  Conversion conversion = Conversion::typed;
};

struct ReaderOptions {
  std::string path;                                 // "-": standard input. Unused when `text` is given
  std::optional<std::string> text;                  // the input itself
  const FormatDescriptor* format = nullptr;         // null: one of `formats`, by extension, else by content
  const FormatRegistry* formats = &core_formats();  // outlives the reader
  std::string encoding;  // the characters of the input, by a name that iconv(1) knows; empty: found out
  DecodeOptions decode;
  std::vector<TimeWords> times;
  std::optional<EventTime> now;  // for times without a year in what is no file
  std::string records;           // see RecordPath; empty: JSON with one list of objects in it is found out
  CsvOptions csv;
  EqualTimes equal_times = EqualTimes::automatic;  // of readers that sort (ordering.h)
  BadRecords* bad_records = nullptr;               // outlives the reader; null: bad records are only counted
  bool strict = false;                             // the first record that is bad or misread is an error
  int idle_wait_ms = -1;  // read() gives up waiting for a pausing input after this time; negative: never
  std::size_t chunk_bytes = Input::chunk_bytes_default;
  bool expands_path = false;    // a folder or a glob stands for its files, merged by time
  bool keeps_file_open = true;  // false: the path, a regular file, is opened for each read
  TableOptions table = {};
  std::shared_ptr<const ParallelReading> parallel = {};  // null: the caller's thread decodes everything
  std::string only_table = {};    // of a SQL program: the type of records that name none, whatever the file is called
  bool needs_time_order = false;  // the program expects finite input to be sorted
  SqlFileOptions sql = {};
};

/// One input in arrival order. Errors: the input cannot be opened, its format cannot be told.
[[nodiscard]] Result<std::unique_ptr<EventReader>> open_reader(const ReaderOptions& options);

}  // namespace varpulis::codec
