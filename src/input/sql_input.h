#pragma once
// Decoding options for the tables of SQL queries.
#include "input/reader.h"

namespace varpulis::codec {

/// The unit that `unix_s` and `unix_ms` stand for as the format of a time column; no result for other formats.
[[nodiscard]] std::optional<TimeUnit> unit_of_format(std::string_view format);
/// Completes the time columns among `decode.declared_times`. Fails if an option selects another field.
[[nodiscard]] Result<void> use_time_columns(const ReaderOptions& options, DecodeOptions& decode);
/// Makes the records of a file rows of ReaderOptions::only_table, unless they name another type.
void use_only_table(const std::string& table, DecodeOptions& decode);

}  // namespace varpulis::codec
