#pragma once
// `table T = file(...)`. The file is read at compile time, so lookups in it are constant for a version of the program.
#include "sema/analysis.h"

namespace varpulis::sema {

/// Before functions and variables, which may look them up. `check` opens no files, and leaves the tables empty.
void read_file_tables(Analysis& analysis);

/// If a stream reads the table as its source, adds the stream that passes its rows on.
void bind_file_table(Analysis& analysis, const vpl::StreamDeclaration& table);

}  // namespace varpulis::sema
