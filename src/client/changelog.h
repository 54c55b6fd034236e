#pragma once
// Settings of a Kafka source that fills tables. They are no identifiers, so a program cannot set them.
#include <string_view>

namespace varpulis::client {

/// A number that identifies the tables. The topic is read from its beginning unless its offsets were stored with it.
inline constexpr std::string_view changelog_setting = "(changelog)";
/// Set if each task needs all partitions, whatever its TaskShare.
inline constexpr std::string_view all_partitions_setting = "(all partitions)";

}  // namespace varpulis::client
