#include "whynot/run_text.h"

#include <algorithm>

#include "base/digits.h"
#include "data/text.h"
#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

constexpr std::size_t value_characters_max = 60;

/// An aggregate repeats its key in `_partition`.
bool repeats_key(const data::Map& fields, std::string_view name, const data::Value& value) {
  return name == "_partition" && std::ranges::any_of(fields.entries(), [&](const auto& entry) {
           const auto& [other, own] = entry;
           return other != name && data::display(own) == data::display(value);
         });
}

std::string fields_text(const data::Map& fields) {
  std::string text;
  for (const auto& [name, value] : fields.entries()) {
    if (repeats_key(fields, name, value)) continue;
    std::string shown = data::display(data::Value::array({value}));
    shown = shown.substr(1, shown.size() - 2);
    if (shown.size() > value_characters_max) {
      std::size_t end = value_characters_max;
      while (end > 0 && (static_cast<unsigned char>(shown[end]) & 0xc0U) == 0x80U) --end;
      shown = shown.substr(0, end) + "...";
    }
    text += fmt::format("{}{}: {}", text.empty() ? "" : "  ", name, shown);
  }
  return text;
}

}  // namespace

std::string event_line(const Event& event, std::string_view as) {
  std::string line = fmt::format("event {}  {}  {}", event.position, format_time(event.time), event.type);
  if (!as.empty()) line += fmt::format(" as {}", as);
  if (!event.fields.entries().empty()) line += "  " + fields_text(event.fields);
  return line;
}

std::string event_name(std::string_view type, EventTime time, std::uint64_t position) {
  return fmt::format("{} at {} (event {})", type, format_time(time), position);
}

std::string positions_text(const std::vector<std::uint64_t>& positions) {
  constexpr std::size_t shown_max = 12;
  std::string text;
  for (std::size_t i = 0; i < positions.size(); ++i) {
    if (positions.size() > shown_max && i == shown_max / 2) {
      i = positions.size() - shown_max / 2;
      text += ", ...";
    }
    text += fmt::format("{}{}", text.empty() ? "" : ", ", positions[i]);
  }
  return fmt::format("event{} {}", positions.size() == 1 ? "" : "s", text);
}

std::string removal_text(const Removal& removal) {
  const Event& first = *removal.examples.front();
  if (removal.positions.size() == 1)
    return fmt::format("without the {}, which `{}` forbids", event_name(first.type, first.time, first.position),
                       removal.negation);
  return fmt::format("if none of the {} {} events from {} to {} ({}) had occurred: `{}` forbids each of them",
                     grouped(removal.positions.size()), first.type, format_time(first.time), format_time(removal.until),
                     positions_text({removal.positions.begin(), removal.positions.end()}), removal.negation);
}

std::string_view outcome_label(std::string_view key) {
  static const std::map<std::string_view, std::string_view> labels = {
      {"ran out of time", "timed out"},
      {"were ended by an event of a NOT", "canceled by a forbidden event"},
      {"were ended by an event that they did not take", "ended by a non-matching event"},
      {"gave way to a later first event", "replaced by a later first event"},
      {"were dropped when another one matched", "discarded because another match completed"},
      {"were given up to make room", "evicted at the memory limit"},
      {"were open when the input ended", "still open when the input ended"},
      {"began while many others were open, and were not looked at", "not examined, because too many were open"},
  };
  const auto found = labels.find(key);
  return found == labels.end() ? key : found->second;
}

std::string reason_text(const Reason& reason) { return reason.found.empty() ? reason.text : fmt::format("{}: {}", reason.text, reason.found); }

bool is_ended_by_event(const Run& run) {
  using enum catalog::PatternObserver::End;
  return run.ended_by && run.ending.empty() &&
         (run.end == cancelled || run.end == broken || run.end == replaced || run.end == superseded);
}

std::string ending_text(const Run& run) {
  const std::string fields = is_ended_by_event(run) ? fields_text(run.ended_by->fields) : std::string();
  return fields.empty() ? ending_summary(run) : fmt::format("{}, with {}", ending_summary(run), fields);
}

std::string ending_summary(const Run& run) {
  using enum catalog::PatternObserver::End;
  if (!run.ending.empty()) return run.ending;
  const std::string event =
      run.ended_by ? event_name(run.ended_by->type, run.ended_by->time, run.ended_by->position) : "event";
  switch (run.end) {
    case completed: return "matched";
    case expired:
      return run.deadline
                 ? fmt::format(
                       "timed out at {}, {} after its first event", format_time(*run.deadline),
                       duration_text(static_cast<std::uint64_t>(run.deadline->ns - run.events.front().event->time.ns)))
                 : "timed out";
    case cancelled: return "canceled by the forbidden " + event;
    case broken: return "ended by the non-matching " + event;
    case replaced: return "replaced by the later " + event;
    case superseded:
      return run.ended_by ? "discarded when another match completed at the " + event
                          : "discarded when another match completed";
    case evicted: return "evicted at the memory limit";
    case finished: return "still open when the input ended";
    case no_limit: return "dropped, because `.within` had no valid duration";
  }
  return {};
}

}  // namespace varpulis::whynot
