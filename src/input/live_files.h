#pragma once
#include "input/logged_table.h"

namespace varpulis::codec {

/// The files of a folder or glob, by path. Inside a table with a log, they are those that the log lists.
/// A table, or a folder in one, may have none.
/// Errors: no file in any other input, too many files, a listed file is missing, and those of LoggedTables.
[[nodiscard]] Result<std::map<std::string, PathInTable>> live_files_of(const std::string& input, LoggedTables& tables);

}  // namespace varpulis::codec
