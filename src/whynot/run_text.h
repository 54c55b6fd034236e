#pragma once
#include <string>
#include <string_view>

#include "whynot/answer.h"

namespace varpulis::whynot {

/// `event 3  2026-03-02T03:10:20Z  Failed as f  user: "bob"`; `as`: the alias of the step that took it, or empty.
[[nodiscard]] std::string event_line(const Event& event, std::string_view as);
/// The condition, with the values where there are some.
[[nodiscard]] std::string reason_text(const Reason& reason);
/// What ended the run.
[[nodiscard]] std::string ending_text(const Run& run);
/// The same without the fields of the event that ended it.
[[nodiscard]] std::string ending_summary(const Run& run);
/// Whether these two name Run::ended_by.
[[nodiscard]] bool is_ended_by_event(const Run& run);
/// The label of a key of Answer::others, which is a released JSON member name. It follows any count.
[[nodiscard]] std::string_view outcome_label(std::string_view key);
/// "Reading at 2026-03-02T09:00:00Z (event 3)". The console shows no positions, and omits the parenthesis.
[[nodiscard]] std::string event_name(std::string_view type, EventTime time, std::uint64_t position);
/// "events 1, 2, 3"; of many, the first and last ones.
[[nodiscard]] std::string positions_text(const std::vector<std::uint64_t>& positions);
/// Continues "The rule would have matched". Requires an example.
[[nodiscard]] std::string removal_text(const Removal& removal);

}  // namespace varpulis::whynot
