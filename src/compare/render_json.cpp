#include "compare/render.h"

#include "catalog/unknown_position.h"
#include "compare/wording.h"
#include "data/to_json.h"
#include "data/value_types.h"

namespace varpulis::compare {
namespace {

void add_typed_fields(JsonObject& to, const data::Map& fields) {
  data::set_types(to.set_json("fields", data::to_json(data::Value::map(fields))), fields);
}

/// Empty: the values have no temporal type, or not the same one.
std::string_view common_type(const ChangedValue& value) {
  const std::string_view before = data::temporal_type(value.before), after = data::temporal_type(value.after);
  if (value.before.is_absent()) return after;
  return value.after.is_absent() || before == after ? before : std::string_view();
}

JsonObject delivery_json(const Delivery& delivery) {
  JsonObject json;
  json.set("connector", delivery.to->connector);
  if (!delivery.topic.empty()) json.set("topic", delivery.topic);
  json.set("event_type", delivery.type);
  add_typed_fields(json, delivery.fields);
  return json;
}

JsonObject plain_alert(const Alert& alert) {
  JsonObject json;
  json.set("event_type", alert.type);
  json.set("timestamp", format_time(alert.time));
  if (alert.fields) add_typed_fields(json, *alert.fields);
  if (alert.message) {
    json.set("message", *alert.message);
    json.set("severity", alert.severity.text());
  }
  if (!alert.deliveries.empty()) json.set("sinks", JsonList::of(alert.deliveries, delivery_json));
  return json;
}

JsonObject change_json(const Change& change) {
  const Change::Side& place = change.after.text.empty() ? change.before : change.after;
  return JsonObject()
      .set("declaration", change.name)
      .set("file", place.file)
      .set("line", place.line)
      .set("old", change.before.text)
      .set("new", change.after.text);
}

JsonObject cause_json(const Comparison& comparison, const Differing& alert, const Explanation& explanation) {
  JsonList changes, conditions;
  for (const std::size_t change : explanation.changes) changes.add(change_json(comparison.changes[change]));
  for (const whynot::Reason& reason : explanation.hindrance.value_or(Hindrance()).reasons)
    conditions.add(JsonObject().set("condition", reason.text).set("found", reason.found));
  JsonObject json;
  json.set("changes", changes);
  json.set("proved", explanation.is_proved);
  json.set("conditions", conditions);
  if (explanation.hindrance) json.set("text", hindrance_text(alert, explanation));
  return json;
}

void add_timeline(JsonObject& to, const catalog::MatchRecord* timeline) {
  JsonList events;
  for (std::size_t i = 0; timeline != nullptr && i < timeline->events.size(); ++i) {
    const catalog::MatchRecord::Event& event = timeline->events[i];
    const catalog::PatternStep& step = timeline->pattern->steps[event.step];
    JsonObject json;
    if (event.position != catalog::unknown_position) json.set("position", event.position);
    json.set("event_type", step.type);
    json.set("timestamp", format_time(event.time));
    if (!step.alias.empty()) json.set("step", step.alias);
    add_typed_fields(json, *event.fields);
    events.add(json);
  }
  to.set("timeline", events);
  if (timeline != nullptr && timeline->left_out > 0) to.set("events_left_out", timeline->left_out);
}

}  // namespace

JsonObject alert_json(const Differing& alert, const Ignored& ignored) {
  JsonObject json = plain_alert(alert.alert());
  if (alert.is_partial) json.set("partial", true);
  if (alert.fate() != Fate::changed) return json;
  JsonList values;
  for (const ChangedValue& each : changed_values(*alert.before, *alert.after, ignored)) {
    JsonObject value;
    value.set("name", each.name);
    if (!each.before.is_missing()) value.set_json("old", data::to_json(each.before));
    if (!each.after.is_missing()) value.set_json("new", data::to_json(each.after));
    if (const std::string_view type = common_type(each); !type.empty()) value.set("type", type);
    values.add(value);
  }
  json.set("before", plain_alert(*alert.before));
  json.set("values", values);
  return json;
}

void add_differences(JsonObject& to, const Comparison& comparison, std::size_t listed_max) {
  for (const Fate fate : fates) {
    JsonList alerts;
    for (std::size_t i = 0, listed = 0; i < comparison.explanations.size() && listed < listed_max; ++i) {
      const Differing& alert = comparison.difference.alerts[i];
      if (alert.fate() != fate) continue;
      JsonObject json = alert_json(alert, comparison.ignored);
      json.set("cause", cause_json(comparison, alert, comparison.explanations[i]));
      add_timeline(json, comparison.explanations[i].timeline.get());
      alerts.add(json);
      ++listed;
    }
    to.set(name(fate), alerts);
  }
}

}  // namespace varpulis::compare
