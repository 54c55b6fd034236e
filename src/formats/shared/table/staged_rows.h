#pragma once
// A table file has one schema, which is known only after its last row. Rows are therefore staged with their types,
// one per line, and converted when the file is complete.
#include <functional>

#include "codec/format.h"
#include "codec/writer.h"
#include "formats/shared/table/table_writer.h"
#include "os/file.h"

namespace varpulis::codec {

/// A line holds the row's time and its result_record() in the snapshot encoding. Sinks store such lines.
[[nodiscard]] std::unique_ptr<OutputWriter> make_staging_writer();
[[nodiscard]] Result<EventTime> staged_time(std::string_view line);

using TakeBytes = std::function<Result<void>(std::string_view bytes)>;
/// Passes each line, without its line feed, to the argument. May be called several times.
using StagedLines = std::function<Result<void>(const TakeBytes& take)>;
/// Ignores an unterminated last line. `file` outlives the result, and `name` is for errors.
[[nodiscard]] StagedLines staged_lines(const os::File& file, std::string name);

struct TableFileFormat {
  /// `descriptor` is null if the output is not a table. `unit` is the value of the setting `option`, or empty.
  [[nodiscard]] static Result<TableFileFormat> of(const FormatDescriptor* descriptor, std::string_view unit,
                                                  std::string_view option);

  const FormatDescriptor* descriptor = nullptr;
  TimestampUnit unit = TimestampUnit::ns;
};

/// What a file could not represent.
struct TableLosses {
  /// One message for each kind.
  [[nodiscard]] std::vector<std::string> notes(std::string_view file) const;

  std::uint64_t non_finite = 0, truncated_times = 0;
};

/// Writes the lines as one file, with one row group in memory at a time.
[[nodiscard]] Result<TableLosses> write_table(const StagedLines& lines, TableFileFormat format, const TakeBytes& out);
/// The same into the file `temporary`, which is then synced and renamed to `path`, or removed after an error.
[[nodiscard]] Result<TableLosses> write_table_file(const StagedLines& lines, TableFileFormat format,
                                                   const std::string& temporary, const std::string& path);

}  // namespace varpulis::codec
