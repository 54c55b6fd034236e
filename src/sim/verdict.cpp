#include "sim/verdict.h"

namespace varpulis::sim {
namespace {

std::string verdict_on_events(const Record& record, const std::vector<Counted>& events) {
  std::set<std::int64_t> seen;
  std::int64_t sent_last = 0, version = 0;
  for (const Counted& each : events) {
    const auto sent = record.sent.find(each.event);
    if (sent == record.sent.end()) return fmt::format("event {} was never sent", each.event);
    if (!seen.insert(each.event).second) return fmt::format("event {} counts twice", each.event);
    if (!record.others.has_answered(each.event, each.weight))
      return fmt::format("event {} has an answer that was never given", each.event);
    if (sent->second.acknowledged_at.value_or(INT64_MAX) < sent_last)
      return fmt::format("event {} counts behind one that was sent after it was acknowledged", each.event);
    sent_last = std::max(sent_last, sent->second.at);
    if (each.version < std::exchange(version, each.version))
      return fmt::format("event {} was taken by an older version than the one before", each.event);
  }
  for (const auto& [event, sent] : record.sent) {
    if (sent.acknowledged_at && !seen.contains(event))
      return fmt::format("the acknowledged event {} is missing", event);
  }
  return {};
}

}  // namespace

std::string verdict_on(const Record& record) {
  std::vector<Counted> events;
  for (const std::string& row : record.rows) {
    if (const std::optional<Counted> event = Counted::of(row)) events.push_back(*event);
  }
  if (std::string wrong = verdict_on_events(record, events); !wrong.empty()) return wrong;
  const std::vector<std::string> expected = rows_of(events);
  const auto [found, wanted] = std::ranges::mismatch(record.rows, expected);
  if (found == record.rows.end() && wanted == expected.end()) return {};
  return fmt::format("row {} is {}, where a server that never crashed gives {}", found - record.rows.begin(),
                     found == record.rows.end() ? "missing" : *found, wanted == expected.end() ? "none" : *wanted);
}

}  // namespace varpulis::sim
