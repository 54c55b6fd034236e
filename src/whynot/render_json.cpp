#include "whynot/render_json.h"

#include "base/json_writer.h"
#include "data/to_json.h"

namespace varpulis::whynot {
namespace {

JsonObject event(const Event& of) {
  JsonObject json;
  json.set("position", of.position)
      .set("timestamp", format_time(of.time))
      .set("event_type", of.type)
      .set("fits", of.fits)
      .set_json("fields", data::to_json(data::Value::map(of.fields)));
  JsonObject types;
  bool has_types = false;
  for (const auto& [name, value] : of.fields.entries()) {
    if (value.kind() != data::Kind::timestamp && value.kind() != data::Kind::duration) continue;
    types.set(name, std::string_view(value.kind() == data::Kind::timestamp ? "time" : "duration"));
    has_types = true;
  }
  if (has_types) json.set("types", types);
  return json;
}

JsonObject reason(const Reason& of) {
  JsonObject json;
  json.set("condition", of.text);
  if (!of.found.empty()) json.set("found", of.found);
  if (!of.left.is_missing()) json.set_json("left", data::to_json(of.left));
  if (!of.right.is_missing()) json.set_json("right", data::to_json(of.right));
  return json;
}

JsonObject stop(const Stop& of) {
  JsonObject json;
  json.set("stream", of.stream);
  json.set("operator", of.by);
  json.set("events", of.events);
  if (of.example) json.set("example", event(*of.example));
  json.set("reasons", JsonList::of(of.reasons, reason));
  return json;
}

JsonObject refusal(const Refusal& of) {
  return JsonObject()
      .set("event", event(*of.event))
      .set("step", of.step)
      .set("reasons", JsonList::of(of.reasons, reason));
}

std::string_view name(catalog::PatternObserver::End end) {
  using enum catalog::PatternObserver::End;
  switch (end) {
    case completed: return "completed";
    case expired: return "expired";
    case cancelled: return "cancelled";
    case broken: return "broken";
    case replaced: return "replaced";
    case superseded: return "superseded";
    case evicted: return "evicted";
    case finished: return "open";
    case no_limit: return "invalid_time_limit";
  }
  return {};
}

std::string_view name(Change::Kind kind) {
  using enum Change::Kind;
  switch (kind) {
    case bound: return "bound";
    case condition: return "condition";
    case count: return "count";
    case negation: return "negation";
    case policy: return "policy";
    case filter: return "filter";
    case operation: return "operator";
  }
  return {};
}

JsonObject run(const Run& of) {
  JsonObject json;
  json.set("reached", of.reached);
  json.set("end", name(of.end));
  if (of.ended_by) json.set("ended_by", event(*of.ended_by));
  if (of.deadline) json.set("deadline", format_time(*of.deadline));
  json.set("waited_for", JsonList::of(of.waited_for));
  json.set("events",
           JsonList::of(of.events, [](const StepEvent& each) { return event(*each.event).set("step", each.step); }));
  if (of.left_out > 0) json.set("events_left_out", of.left_out);
  json.set("refused", of.refused);
  json.set("refusals", JsonList::of(of.refusals, refusal));
  return json;
}

JsonObject match(const FoundMatch& of) {
  JsonObject json;
  json.set("id", of.id);
  json.set("timestamp", format_time(of.time));
  json.set("positions", JsonList::of(of.positions));
  json.set("came_out", of.came_out);
  if (of.stop) json.set("stopped_by", stop(*of.stop));
  return json;
}

JsonObject removal_json(const Removal& of) {
  return JsonObject()
      .set("positions", JsonList::of(of.positions))
      .set("negation", of.negation)
      .set("examples", JsonList::of(of.examples, [](const EventPtr& each) { return event(*each); }));
}

JsonObject change(const Change& of) {
  JsonObject json;
  json.set("kind", name(of.kind))
      .set("change", of.text)
      .set("timestamp", format_time(of.time))
      .set("positions", JsonList::of(of.positions));
  if (!of.removal.positions.empty()) json.set("removed_events", removal_json(of.removal));
  return json;
}

JsonObject miss_json(const Miss& of) {
  JsonObject json;
  json.set("steps_matched", of.steps).set("summary", of.summary);
  if (of.event) json.set("event", event(*of.event));
  json.set("reasons", JsonList::of(of.reasons, reason));
  return json;
}

JsonObject counts(const std::map<std::string, std::uint64_t>& of) {
  JsonObject json;
  for (const auto& [name, value] : of) json.set(name, value);
  return json;
}

}  // namespace

std::string render_json(const Answer& answer) {
  JsonObject json;
  json.set("rule", answer.rule);
  if (!answer.hash.empty()) json.set("hash", answer.hash);
  if (!answer.where.empty()) json.set("where", answer.where);
  if (answer.around) json.set("around", format_time(*answer.around));
  if (answer.span) json.set("span_ms", *answer.span / ns_per_ms);
  if (answer.is_pattern) json.set("pattern", answer.pattern);
  json.set("steps", JsonList::of(answer.steps));
  json.set("events", counts(answer.fitting));
  json.set("types_not_read", JsonList::of(answer.not_read));
  json.set("unknown_names", JsonList::of(answer.unknown_names));
  json.set("stops", JsonList::of(answer.stops, stop));
  json.set("went_into", counts(answer.went_into));
  if (!answer.is_pattern) json.set("came_out", answer.came_out);
  json.set("matches_seen", answer.matches_seen);
  json.set("matches", JsonList::of(answer.matches, match));
  json.set("runs_seen", answer.runs_seen);
  json.set("runs", JsonList::of(answer.runs, run));
  json.set("other_runs", counts(answer.others));
  json.set("not_opened", JsonList::of(answer.not_opened, refusal));
  json.set("not_opened_count", answer.not_opened_count);
  if (answer.nearest_miss) json.set("nearest_miss", miss_json(*answer.nearest_miss));
  json.set("changes_tried", answer.changes_tried);
  json.set("changes", JsonList::of(answer.changes, change));
  json.set("notes", JsonList::of(answer.notes));
  return json.text();
}

}  // namespace varpulis::whynot
