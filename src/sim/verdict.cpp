#include "sim/verdict.h"

namespace varpulis::sim {
namespace {

std::string verdict_on_events(const Record& record, const std::vector<Counted>& events) {
  std::set<std::int64_t> seen;
  std::int64_t sent_last = 0, version = 0;
  for (const Counted& each : events) {
    const auto sent = record.sent.find(each.event);
    if (sent == record.sent.end()) return fmt::format("event {} was never sent", each.event);
    if (sent->second.is_refused) return fmt::format("event {} counts, although it was refused", each.event);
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

/// Each must exist exactly once, in any order.
std::string verdict_on_all(std::string_view kind, std::vector<std::string> found, std::vector<std::string> expected) {
  std::ranges::sort(found);
  std::ranges::sort(expected);
  std::vector<std::string> lost, surplus;
  std::ranges::set_difference(expected, found, std::back_inserter(lost));
  std::ranges::set_difference(found, expected, std::back_inserter(surplus));
  if (!lost.empty()) return fmt::format("the {} `{}` is lost", kind, lost.front());
  return surplus.empty() ? std::string() : fmt::format("the {} `{}` is surplus", kind, surplus.front());
}

}  // namespace

std::string verdict_on(const Record& record) {
  std::vector<Counted> events;
  for (const std::string& row : record.rows) {
    if (const std::optional<Counted> event = Counted::of(row)) events.push_back(*event);
  }
  if (std::string wrong = verdict_on_events(record, events); !wrong.empty()) return wrong;
  std::vector<std::string> expected, letters;
  for (std::string& row : rows_of(events)) (is_rejected(row) ? letters : expected).push_back(std::move(row));
  for (const Counted& each : events) {
    if (record.sent.at(each.event).has_malformed_record) letters.push_back(malformed_text(each.event));
  }
  const auto [found, wanted] = std::ranges::mismatch(record.rows, expected);
  if (found != record.rows.end() || wanted != expected.end()) {
    return fmt::format("row {} is {}, where a server that never crashed gives {}", found - record.rows.begin(),
                       found == record.rows.end() ? "missing" : *found, wanted == expected.end() ? "none" : *wanted);
  }
  const std::string wrong = verdict_on_all("alert", record.alerts, alerts_of(events));
  return wrong.empty() ? verdict_on_all("dead letter", record.letters, std::move(letters)) : wrong;
}

}  // namespace varpulis::sim
