#pragma once
// Inputs that consist of many files: globs, folders and Hive partitions.
#include <span>

#include "input/reader.h"

namespace varpulis::codec {

/// Whether the input stands for the files in a folder, or for those that match `*`, `?` and `**`.
[[nodiscard]] bool is_file_set(const ReaderOptions& input);
/// Replaces each such input by its files, sorted by path. Names that begin with `.` or `_` are left out, since
/// writers use them for checksums and unfinished work. Errors: no file, too many files, or a table with a transaction log.
[[nodiscard]] Result<std::vector<ReaderOptions>> expand_file_sets(std::span<const ReaderOptions> inputs);

/// The fields of the `name=value` folders directly above a file. Values are ints, strings or null.
[[nodiscard]] data::Map hive_partitions(std::string_view path);
/// The name of the folder for a part of a data set, else that of the file.
[[nodiscard]] std::string event_type_of_table(const ReaderOptions& input);

}  // namespace varpulis::codec
