#pragma once
// A time mark advances the stream time of an input type without a row. It stands for events that an upstream pipeline
// has filtered out. In an epoch it is an event without fields, of a type that no stream reads.

#include <string>
#include <string_view>
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

/// The marks for `T` have the type `time_mark_prefix + T`.
inline constexpr std::string_view time_mark_prefix = "\x1ftime of ";

/// A peer mark stands for an event that went to another task, so unlike other marks it also advances watermarks. It is
/// the mark for peer_type().
inline constexpr char peer_prefix = '\x1f';
[[nodiscard]] inline std::string peer_type(std::string_view type) { return peer_prefix + std::string(type); }
[[nodiscard]] bool is_peer_mark(std::string_view mark, std::string_view of_type);
/// Makes all streams follow the peer marks of their input types.
void add_peer_marks(Plan& plan);

/// Makes all streams that these types reach follow their marks.
void add_time_marks(Plan& plan, const std::vector<std::string>& types);
/// The types that add_time_marks() was given.
[[nodiscard]] std::vector<std::string> time_marked_types(const Plan& plan);
[[nodiscard]] bool has_time_marks(const Stage& stage);

}  // namespace varpulis::plan
