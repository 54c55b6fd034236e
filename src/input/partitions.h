#pragma once
// The fields that all rows of a file get from Hive partition folders or from the log of their table.
#include <span>

#include "input/reader.h"

namespace varpulis::codec {

/// The `name=value` folders directly above a file, as ints, strings or null. Checkpoints contain these values in the
/// identity of a table, so they must not change.
[[nodiscard]] data::Map hive_partitions(std::string_view path);
/// Sets TableOptions::partitions, with one type for each key.
void assign_partitions(std::span<ReaderOptions* const> files);
/// The partitions of a file. For an opened file of a Delta Lake table, also null for each column that it lacks.
[[nodiscard]] data::Map constant_fields(const ReaderOptions& file);
/// Warns about the date and timestamp partitions of a Delta Lake file that are not valid times.
void report_unparsed_partitions(const ReaderOptions& file, Faults& faults);

}  // namespace varpulis::codec
