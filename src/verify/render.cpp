#include "verify/render.h"

#include "base/digits.h"
#include "base/display_width.h"
#include "compare/wording.h"
#include "data/duration_text.h"

namespace varpulis::verify {
namespace {

using compare::Fate;

std::string_view kind_of(Fate fate) {
  return fate == Fate::lost ? "missed" : fate == Fate::gained ? "false" : "changed";
}

std::string differing_text(const compare::Differing& each, const compare::Ignored& ignored) {
  return each.fate() == Fate::changed ? compare::values_text(each, ignored) : compare::alert_text(each.alert());
}

std::string offset_text(std::int64_t ns) {
  const std::int64_t size = std::abs(ns);
  const std::int64_t unit = size >= 10 * ns_per_s ? ns_per_s : size >= ns_per_ms ? ns_per_ms : 1;
  return fmt::format("{} {}", data::whole_duration(static_cast<std::uint64_t>((size + unit / 2) / unit * unit)),
                     ns < 0 ? "late" : "ahead");
}

std::string counted_text(std::uint64_t count, std::string_view thing) {
  return fmt::format("{} {}{}", grouped(count), thing, count == 1 ? "" : "s");
}

std::string senders_text(const std::vector<Sender>& senders, std::size_t listed_max) {
  std::string text = senders.empty() ? "" : "\nLate or early senders:\n";
  for (const Sender& each : std::span(senders).first(std::min(senders.size(), listed_max))) {
    std::string line = "  " + each.name;
    if (each.late_events > 0)
      line += fmt::format(" · {} up to {}", counted_text(each.late_events, "event"), offset_text(-each.late_ns));
    if (each.early_events > 0)
      line += fmt::format(" · {} up to {}", counted_text(each.early_events, "event"), offset_text(each.early_ns));
    text += fmt::format("{} · {} affected\n", one_line(line), counted_text(each.alerts, "alert"));
  }
  if (senders.size() > listed_max) text += fmt::format("  and {} more\n", grouped(senders.size() - listed_max));
  return text;
}

std::string alerts_text(const Verification& found, std::size_t listed_max) {
  const std::vector<compare::Differing>& alerts = found.difference.alerts;
  std::string text = alerts.empty() ? "" : "\nAlerts that differ from event-time order:\n";
  for (std::size_t i = 0; i < std::min(alerts.size(), listed_max); ++i) {
    const compare::Alert& alert = alerts[i].alert();
    text += one_line(fmt::format("  {:7} {} at {}  {}", kind_of(alerts[i].fate()), alert.type, format_time(alert.time),
                                 differing_text(alerts[i], found.ignored))) +
            '\n';
    for (const Cause& cause : found.causes[i]) {
      text += one_line(fmt::format("          {} at {} was {}{}", cause.type, format_time(cause.time),
                                   offset_text(cause.offset_ns),
                                   cause.sender == cause.type ? "" : " (" + cause.sender + ")")) +
              '\n';
    }
  }
  if (alerts.size() > listed_max) text += fmt::format("  and {} more\n", grouped(alerts.size() - listed_max));
  return text;
}

std::string recommendation_text(const Verification& found) {
  if (found.difference.alerts.empty()) return {};
  if (!found.recommendation)
    return "\nNo tested time setting reduces the difference. Hint: correct the clocks of the senders above\n";
  const Recommendation& best = *found.recommendation;
  std::string text = "\nRecommendation:\n";
  for (const chaos::Suggestion& edit : best.edits)
    text +=
        one_line(edit.stream.empty() ? "  add " + edit.text : fmt::format("  in {}, set {}", edit.stream, edit.text)) +
        '\n';
  text += best.remaining == 0 ? std::string("A run with this change had no difference.\n")
                              : fmt::format("In a run with this change, {} of the {} differences remained.\n",
                                            grouped(best.remaining), grouped(found.difference.alerts.size()));
  if (best.side_effects > 0) {
    text += fmt::format("It also changes {} in event-time order, for example because a watermark aligns windows.\n",
                        counted_text(best.side_effects, "alert"));
  }
  return text;
}

JsonObject alert_json(const Verification& found, std::size_t i) {
  const compare::Differing& each = found.difference.alerts[i];
  JsonObject json;
  json.set("kind", kind_of(each.fate()))
      .set("event_type", each.alert().type)
      .set("timestamp", format_time(each.alert().time));
  return json.set("text", differing_text(each, found.ignored))
      .set("causes", JsonList::of(found.causes[i], [](const Cause& cause) {
             return JsonObject()
                 .set("sender", cause.sender)
                 .set("event_type", cause.type)
                 .set("timestamp", format_time(cause.time))
                 .set("offset_ms", cause.offset_ns / ns_per_ms);
           }));
}

JsonObject sender_json(const Sender& sender) {
  return JsonObject()
      .set("sender", sender.name)
      .set("late_events", sender.late_events)
      .set("late_ms", sender.late_ns / ns_per_ms)
      .set("early_events", sender.early_events)
      .set("early_ms", sender.early_ns / ns_per_ms)
      .set("alerts", sender.alerts);
}

JsonObject recommendation_json(const Recommendation& best) {
  const auto edit_json = [](const chaos::Suggestion& edit) {
    JsonObject json;
    if (!edit.stream.empty()) json.set("stream", edit.stream);
    return json.set("text", edit.text);
  };
  return JsonObject()
      .set("setting", best.setting)
      .set("value", data::duration_literal(static_cast<std::uint64_t>(best.value_ns)))
      .set("edits", JsonList::of(best.edits, edit_json))
      .set("remaining", best.remaining)
      .set("side_effects", best.side_effects);
}

}  // namespace

std::string render_text(const Verification& found, std::size_t listed_max) {
  std::string text = counted_text(found.events, "event");
  if (found.events > 0) {
    const compare::Difference& alerts = found.difference;
    text += fmt::format(" from {} to {}\nAlerts: {} correct, {} missed, {} false, {} changed", format_time(found.from),
                        format_time(found.until), grouped(alerts.same), grouped(alerts.count(Fate::lost)),
                        grouped(alerts.count(Fate::gained)), grouped(alerts.count(Fate::changed)));
  }
  text += '\n' + senders_text(found.senders, listed_max) + alerts_text(found, listed_max) + recommendation_text(found);
  for (const std::string& note : found.notes) text += fmt::format("note: {}\n", one_line(note));
  return text;
}

JsonObject render_json(const Verification& found, std::size_t listed_max) {
  JsonObject json;
  json.set("verified", found.is_verified()).set("events", found.events);
  if (found.events > 0) json.set("from", format_time(found.from)).set("until", format_time(found.until));
  json.set("same_count", found.difference.same);
  for (const Fate fate : {Fate::lost, Fate::gained, Fate::changed})
    json.set(fmt::format("{}_count", kind_of(fate)), found.difference.count(fate));
  JsonList alerts;
  for (std::size_t i = 0; i < std::min(found.difference.alerts.size(), listed_max); ++i)
    alerts.add(alert_json(found, i));
  json.set("alerts", alerts).set("sender_count", found.senders.size());
  json.set("senders",
           JsonList::of(std::span(found.senders).first(std::min(found.senders.size(), listed_max)), &sender_json));
  if (found.recommendation) json.set("recommendation", recommendation_json(*found.recommendation));
  return json.set("notes", JsonList::of(found.notes));
}

}  // namespace varpulis::verify
