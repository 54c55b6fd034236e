#pragma once
// Gives the files of a run to the tables of a SQL program.
#include <vector>

#include "input/reader.h"

namespace varpulis::codec {

/// The files of a table are those of its name or, if there is one table and one input, all files of that input. If none
/// of their rows has the table's name as its type, all rows belong to the table. See table_probes.h for the cost.
void assign_table_files(std::vector<ReaderOptions>& files, bool is_one_input);
/// Of equal times, the earlier file wins the merge, and the rows of a table without a time must precede all others.
void put_untimed_files_first(std::vector<ReaderOptions>& files);

/// Notes whether the file has the optional time column of `file.times[index]`. If not, it keeps its order. `source`
/// replaces the path, unless it is null.
void settle_optional_time(ReaderOptions& file, std::size_t index, std::unique_ptr<ByteSource> source);

}  // namespace varpulis::codec
