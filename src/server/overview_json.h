#pragma once
// What the overview says of a program, as JSON.
#include <deque>
#include <string>
#include <vector>

#include "base/json_writer.h"
#include "server/overview.h"

namespace varpulis::server {

/// A date of Clock, to the millisecond.
[[nodiscard]] std::string date_text(std::int64_t date);
/// Adds `cause`, and its message as the member `message_name` if one is given. Adds nothing for an empty cause.
JsonObject& add_cause(JsonObject& to, const hosting::Cause& cause, std::string_view message_name = {});
/// The shape `Sums`.
[[nodiscard]] JsonObject json_of(const Sums& sums);
/// Adds `event_time` and `held_back`, where there is something to tell.
void add_time(JsonObject& to, const TimeReached& time);

/// How much of what a program has given out is shown. The latest comes first.
struct Shown {
  std::size_t lines_max = 5, bytes_max = 4 << 10;
};
/// `results` as hosting::ResultFeed has them.
[[nodiscard]] std::string results_json(const std::deque<std::string>& results, const Shown& shown);
/// The shape `Alert`: with the fields of the result that it tells of, where there is no doubt which one that is.
[[nodiscard]] std::string alerts_json(const std::deque<std::string>& alerts, const std::deque<std::string>& results, const Shown& shown);

[[nodiscard]] JsonList sources_json(const hosting::Numbers& numbers);
[[nodiscard]] JsonList sinks_json(const std::vector<live::SinkStatistics>& sinks);

}  // namespace varpulis::server
