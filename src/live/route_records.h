#pragma once
// The records of a route. Each is one line: a letter for its kind, then a snapshot in base64, which unlike JSON preserves
// all value types. The sender's checkpoints and the receiver's journal store them.

#include <string>
#include <string_view>

#include "base/result.h"
#include "data/epoch_builder.h"

namespace varpulis::live {

/// A frame with one such record fits into a NATS message.
inline constexpr std::size_t route_record_bytes_max = 1'000'000;

/// A row above the size limit is written as JSON, for the dead-letter queue.
void append_route_row(std::string& lines, const data::Rows& rows, std::size_t index);
/// The stream time of `type` has reached `time`.
void append_route_time(std::string& lines, std::string_view type, EventTime time);
/// The next event is an outlier (clock_guard.h), and the last trusted one had this time. It counts as a time mark.
void append_route_outlier(std::string& lines, EventTime trusted);
/// The time that append_route_outlier() was given. None: the record is of another kind.
[[nodiscard]] std::optional<EventTime> route_outlier(std::string_view record);
/// The watermark limits of a reader, from here on. It counts as a time mark, which earlier releases ignore.
void append_route_limits(std::string& lines, const data::WatermarkLimits& limits, EventTime clock);
/// None: the record is of another kind.
[[nodiscard]] std::optional<data::WatermarkLimits> route_limits(std::string_view record);
/// The time of a peer mark (plan/time_marks.h). None: the record is of another kind.
[[nodiscard]] std::optional<EventTime> route_peer_time(std::string_view record);
/// Becomes a bad record that reports missing rows. Has no line feed.
[[nodiscard]] std::string route_gap_record(std::uint64_t rows);

[[nodiscard]] inline bool is_route_row(std::string_view record) { return record.starts_with('R'); }
[[nodiscard]] inline bool is_route_time(std::string_view record) { return record.starts_with('T'); }

/// Adds at most one position, and none on error.
[[nodiscard]] Result<void> decode_route_record(std::string_view record, data::EpochBuilder& builder);
/// Counts the time marks of a finished epoch as ticks instead of events.
void count_time_marks(data::Epoch& epoch);

/// The time of a row or a time mark, in ns. None: the record is neither.
[[nodiscard]] std::optional<std::int64_t> route_record_time(std::string_view record);

}  // namespace varpulis::live
