#pragma once
// A table file has one schema, which is known only after its last row. Rows are therefore staged with their types,
// one per line, and converted when the file is complete.
#include <functional>

#include "codec/format.h"
#include "codec/writer.h"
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

/// Writes the lines as one file, with one row group in memory at a time. Returns ArrowExport::non_finite().
[[nodiscard]] Result<std::uint64_t> write_table(const StagedLines& lines, const FormatDescriptor& format,
                                                const TakeBytes& out);
/// The same into the file `temporary`, which is then synced and renamed to `path`, or removed after an error.
[[nodiscard]] Result<std::uint64_t> write_table_file(const StagedLines& lines, const FormatDescriptor& format,
                                                     const std::string& temporary, const std::string& path);
/// Reports a result of write_table() other than 0.
[[nodiscard]] std::string non_finite_note(std::uint64_t count, std::string_view file);

}  // namespace varpulis::codec
