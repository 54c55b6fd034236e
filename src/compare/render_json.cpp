#include "compare/render_json.h"

#include "catalog/unknown_position.h"
#include "compare/wording.h"
#include "data/text.h"

namespace varpulis::compare {
namespace {

using data::Array;
using data::Map;
using data::Value;

Value whole_number(std::uint64_t value) { return Value::integer(static_cast<std::int64_t>(value)); }

Value delivery_json(const Delivery& delivery) {
  Map map;
  map.set("connector", Value::text(delivery.to->connector));
  if (!delivery.topic.empty()) map.set("topic", Value::text(delivery.topic));
  map.set("event_type", Value::text(delivery.type));
  map.set("fields", Value::map(delivery.fields));
  return Value::map(std::move(map));
}

Map plain_alert(const Alert& alert) {
  Map map;
  map.set("event_type", Value::text(alert.type));
  map.set("timestamp", Value::text(format_time(alert.time)));
  if (alert.fields) map.set("fields", Value::map(*alert.fields));
  if (alert.message) {
    map.set("message", Value::text(*alert.message));
    map.set("severity", Value::text(alert.severity.text()));
  }
  Array sinks;
  for (const Delivery& each : alert.deliveries) sinks.push_back(delivery_json(each));
  if (!sinks.empty()) map.set("sinks", Value::array(std::move(sinks)));
  return map;
}

Value change_json(const Change& change) {
  const Change::Side& place = change.after.text.empty() ? change.before : change.after;
  Map map;
  map.set("declaration", Value::text(change.name));
  map.set("file", Value::text(place.file));
  map.set("line", whole_number(place.line));
  map.set("old", Value::text(change.before.text));
  map.set("new", Value::text(change.after.text));
  return Value::map(std::move(map));
}

Value cause_json(const Comparison& comparison, const Differing& alert, const Explanation& explanation) {
  Array changes, conditions;
  for (const std::size_t change : explanation.changes) changes.push_back(change_json(comparison.changes[change]));
  for (const whynot::Reason& reason : explanation.hindrance.value_or(Hindrance()).reasons) {
    Map condition;
    condition.set("condition", Value::text(reason.text));
    condition.set("found", Value::text(reason.found));
    conditions.push_back(Value::map(std::move(condition)));
  }
  Map map;
  map.set("changes", Value::array(std::move(changes)));
  map.set("proved", Value::boolean(explanation.is_proved));
  map.set("conditions", Value::array(std::move(conditions)));
  if (explanation.hindrance) map.set("text", Value::text(hindrance_text(alert, explanation)));
  return Value::map(std::move(map));
}

void add_timeline(Map& to, const catalog::MatchRecord* timeline) {
  Array events;
  for (std::size_t i = 0; timeline != nullptr && i < timeline->events.size(); ++i) {
    const catalog::MatchRecord::Event& event = timeline->events[i];
    const catalog::PatternStep& step = timeline->pattern->steps[event.step];
    Map map;
    if (event.position != catalog::unknown_position) map.set("position", whole_number(event.position));
    map.set("event_type", Value::text(step.type));
    map.set("timestamp", Value::text(format_time(event.time)));
    if (!step.alias.empty()) map.set("step", Value::text(step.alias));
    map.set("fields", Value::map(*event.fields));
    events.push_back(Value::map(std::move(map)));
  }
  to.set("timeline", Value::array(std::move(events)));
  if (timeline != nullptr && timeline->left_out > 0) to.set("events_left_out", whole_number(timeline->left_out));
}

}  // namespace

Map alert_json(const Differing& alert, const Ignored& ignored) {
  Map map = plain_alert(alert.alert());
  if (alert.is_partial) map.set("partial", Value::boolean(true));
  if (alert.fate() != Fate::changed) return map;
  Array values;
  for (const ChangedValue& each : changed_values(*alert.before, *alert.after, ignored)) {
    Map value;
    value.set("name", Value::text(each.name));
    if (!each.before.is_missing()) value.set("old", each.before);
    if (!each.after.is_missing()) value.set("new", each.after);
    values.push_back(Value::map(std::move(value)));
  }
  map.set("before", Value::map(plain_alert(*alert.before)));
  map.set("values", Value::array(std::move(values)));
  return map;
}

std::string json_text(Map object) {
  std::string text;
  data::JsonLosses losses;
  data::append_json(text, Value::map(std::move(object)), losses);
  return text;
}

std::string json_members(const Comparison& comparison, std::size_t listed_max) {
  std::string out;
  for (const Fate fate : fates) {
    out += fmt::format("{}\"{}\": [", out.empty() ? "" : ", ", name(fate));
    for (std::size_t i = 0, listed = 0; i < comparison.explanations.size() && listed < listed_max; ++i) {
      const Differing& alert = comparison.difference.alerts[i];
      if (alert.fate() != fate) continue;
      Map map = alert_json(alert, comparison.ignored);
      map.set("cause", cause_json(comparison, alert, comparison.explanations[i]));
      add_timeline(map, comparison.explanations[i].timeline.get());
      out.append(listed++ > 0 ? ", " : "").append(json_text(std::move(map)));
    }
    out += ']';
  }
  return out;
}

}  // namespace varpulis::compare
