#pragma once
// Values that stand for a span of time, for fields that the program treats as durations. As in Arrow, a negative
// duration is an int of nanoseconds. A value that is no such span, or is out of range, is returned unchanged.
#include "data/value.h"

namespace varpulis::codec {

/// A cell of a sheet: a number of days, `01:30:00`, or `PT25H30M` as in strict workbooks. Rounds to milliseconds.
[[nodiscard]] data::Value duration_of_cell(const data::Value& cell);
/// The map of an Arrow or Parquet interval, or of an Avro duration. A day has 24 hours, and a month no fixed length.
[[nodiscard]] data::Value duration_of_interval(const data::Value& interval);

}  // namespace varpulis::codec
