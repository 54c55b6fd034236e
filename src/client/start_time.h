#pragma once
// What a pipeline and a source that can start at a time tell each other.
#include <string_view>

namespace varpulis::client {

/// A plugin receives it in milliseconds since 1970.
inline constexpr std::string_view start_time_setting = "start_time";

/// Set on the source of a backfill, which must leave no offsets on the broker. A program cannot set it.
inline constexpr std::string_view history_setting = "(history)";
/// Such a source gives a place named with this prefix and a split, if the split has had messages before its start.
inline constexpr std::string_view older_messages_part = "(older messages) ";
/// The texts of that place: the last older message is before the start time, or it no longer exists.
inline constexpr std::string_view older_messages_skipped = "skipped", older_messages_deleted = "deleted";

}  // namespace varpulis::client
