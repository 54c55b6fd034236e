#pragma once
// Inputs that consist of many files: globs, folders and Hive partitions.
#include <span>

#include "input/reader.h"

namespace varpulis::codec {

/// Whether the input needs expand_file_sets(): it is a folder, a glob, or a file, which may belong to a table.
[[nodiscard]] bool is_file_set(const ReaderOptions& input);
/// Replaces each such input by its files, sorted by path. Names that begin with `.` or `_` are left out, since
/// writers use them for checksums and unfinished work. Errors: those of live_files_of().
[[nodiscard]] Result<std::vector<ReaderOptions>> expand_file_sets(std::span<const ReaderOptions> inputs);

/// The name of the folder for a part of a data set, else that of the file.
[[nodiscard]] std::string event_type_of_table(const ReaderOptions& input);

}  // namespace varpulis::codec
