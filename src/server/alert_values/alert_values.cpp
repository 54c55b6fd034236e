#include "server/alert_values/alert_values.h"

#include <algorithm>
#include <chrono>
#include <future>

#include "data/any_case.h"
#include "data/to_json.h"
#include "engine/attached_outside.h"
#include "server/alert_values/key_events.h"
#include "server/services.h"
#include "server/trials.h"
#include "sql/translate.h"

namespace varpulis::server {
namespace alert_values {
namespace {

/// A numeric field of an event type, as the events spell both.
struct Series {
  std::string type, field;
  bool operator==(const Series&) const = default;
};

/// Without credentials. If the program needs them, it is only checked, which does not read its tables.
engine::Compilation compile_for_values(Services& services, const tenancy::Program& program, const std::string& source) {
  const std::string files = services.state.empty() ? "" : services.backup_parts.files.files_of(program.tenant);
  engine::CompileOptions options;
  options.purpose = sema::Purpose::simulate;
  options.input_ends = false;
  options.outside = engine::with_attached_files(outside_of_trial(files), source);
  const std::string name = program.name + (sql::is_sql(source) ? ".sql" : ".vpl");
  const catalog::Catalog& catalog = services.move_parts.compiler.catalog();
  if (engine::Compilation compiled = engine::compile(name, source, catalog, options); compiled.plan) return compiled;
  options.purpose = sema::Purpose::check;
  return engine::compile(name, source, catalog, options);
}

KeyEvents::Reader recording_reader(Services& services, const std::string& program) {
  constexpr std::int64_t timeout = 20 * ns_per_s;
  return [&services, program, deadline = services.clock.now() + timeout](const live::Stretch& stretch) {
    const auto promise = std::make_shared<std::promise<Result<live::RecentEvents>>>();
    auto future = promise->get_future();
    services.worker.call(hosting::RecentEventsCall{program, stretch},
                         [promise](Result<live::RecentEvents> events) { promise->set_value(std::move(events)); });
    const std::chrono::nanoseconds left(deadline - services.clock.now());
    if (future.wait_for(left) == std::future_status::ready) return future.get();
    return Result<live::RecentEvents>(
        Error(ErrorCode::unavailable, "the pipeline did not return its recording in time. Hint: retry later"));
  };
}

class ValuesResponse {
 public:
  ValuesResponse(AlertFacts alert, RuleOutline outline) : alert_(std::move(alert)), outline_(std::move(outline)) {
    for (const FlatEvent& event : alert_.events) {
      begin_ = std::min(begin_, event.time);
      end_ = std::max(end_, event.time);
    }
    const data::Value start = alert_.results.empty() ? data::Value() : alert_.results.front().field("window_start");
    if (alert_.events.empty() && start.kind() == data::Kind::integer) begin_ = std::min(begin_, start.as_integer());
  }

  void read_recording(const KeyEvents::Reader& reader) {
    if (outline_.selections.empty()) return fail("unknown_key", {});
    Result<KeyEvents> read = KeyEvents::read(reader, outline_.selections, begin_, end_);
    if (read) recorded_ = std::move(*read);
    else if (read.error().code() == ErrorCode::unsupported) fail("disabled", {});
    else fail("unavailable", read.error().message());
  }
  void fail(std::string_view status, std::string reason) {
    status_ = status;
    reason_ = std::move(reason);
  }

  [[nodiscard]] Result<JsonObject> json(const AlertValuesQuery& query) const {
    const std::vector<Series> all = numeric_fields();
    const auto chosen = std::ranges::find_if(all, [&](const Series& each) {
      return (query.field.empty() || each.field == query.field) &&
             (query.event_type.empty() || each.type == query.event_type);
    });
    if (chosen == all.end() && !(query.field + query.event_type).empty()) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("the events of this alert have no numeric field `{}`{}{}. Hint: omit `field` and "
                               "`event_type` to list the fields",
                               query.field, query.event_type.empty() ? "" : " in ", query.event_type));
    }
    const Series series = chosen == all.end() ? Series() : *chosen;
    JsonObject json;
    json.set("fields", JsonList::of(all, &series_json));
    if (chosen != all.end()) json.set("series", series_json(series).set("where", where_json(series)));
    json.set("from", format_time(EventTime{begin_})).set("until", format_time(EventTime{end_}));
    json.set("points", points_json(series)).set("matched", matched_json(series));
    json.set("thresholds", thresholds_json(series)).set("recording", status()).set("truncated", recorded_.is_truncated);
    if (!reason_.empty()) json.set("reason", reason_);
    return json;
  }

 private:
  static JsonObject series_json(const Series& series) {
    return JsonObject().set("event_type", series.type).set("field", series.field);
  }
  static bool is_about(const Threshold& threshold, const Series& series) {
    return data::name_matches(threshold.type, series.type) && data::name_matches(threshold.field, series.field);
  }
  [[nodiscard]] const Selection* selection_of(const Series& series) const {
    const auto found = std::ranges::find_if(
        outline_.selections, [&](const Selection& each) { return data::name_matches(each.type, series.type); });
    return found == outline_.selections.end() ? nullptr : &*found;
  }

  [[nodiscard]] std::string_view status() const {
    if (!status_.empty()) return status_;
    const std::vector<FlatEvent>& events = recorded_.events;
    if (events.empty() || events.front().time > end_) return "expired";
    // Only a matched event is known to have existed.
    const bool lacks_start = events.front().time > begin_ && !alert_.events.empty();
    return lacks_start && !recorded_.is_truncated ? "partial" : "complete";
  }

  /// Lower is better: fields with a threshold, those that the rule reads, the others, and the key.
  [[nodiscard]] std::size_t rank_of(const Series& series) const {
    const std::vector<Threshold>& limits = outline_.thresholds;
    const auto limit = std::ranges::find_if(limits, [&](const Threshold& each) { return is_about(each, series); });
    if (limit != limits.end()) return static_cast<std::size_t>(limit - limits.begin());
    const auto is_field = [&](std::string_view name) { return data::name_matches(name, series.field); };
    const Selection* const selection = selection_of(series);
    if (selection != nullptr && std::ranges::any_of(selection->values.entries(), is_field, &data::Map::Entry::first))
      return limits.size() + 2;
    return limits.size() + (std::ranges::any_of(outline_.fields_read, is_field) ? 0 : 1);
  }

  void add_numeric_fields(const FlatEvent& event, const std::string& type, std::vector<Series>& to) const {
    constexpr std::size_t fields_max = 1'000;
    for (const auto& [name, value] : event.fields.entries()) {
      if (name == "timestamp" || !number_in(value) || to.size() == fields_max) continue;
      const auto is_known = [&](const Series& each) { return each.field == name && each.type == type; };
      if (std::ranges::any_of(to, is_known)) continue;
      // A string of digits is usually an identifier.
      Series series{type, name};
      if (value.is_number() || rank_of(series) < outline_.thresholds.size()) to.push_back(std::move(series));
    }
  }

  /// The best default first.
  [[nodiscard]] std::vector<Series> numeric_fields() const {
    std::vector<Series> all;
    for (const FlatEvent& event : recorded_.events) add_numeric_fields(event, event.type, all);
    const bool has_recording = !all.empty();
    for (const FlatEvent& event : alert_.events) {
      const bool is_derived = outline_.streams.contains(event.type);
      if (!is_derived || outline_.selections.size() != 1) {
        if (!is_derived || !has_recording) add_numeric_fields(event, event.type, all);
      } else if (!has_recording) {
        add_numeric_fields(event, std::string(data::unmarked(outline_.selections.front().type)), all);
      }
    }
    std::ranges::stable_sort(all, {}, [this](const Series& each) { return rank_of(each); });
    return all;
  }

  [[nodiscard]] JsonList where_json(const Series& series) const {
    JsonList list;
    if (const Selection* const selection = selection_of(series)) {
      for (const auto& [name, value] : selection->values.entries())
        list.add(JsonObject().set("field", data::unmarked(name)).set_json("value", data::to_json(value)));
    }
    return list;
  }

  [[nodiscard]] JsonList points_json(const Series& series) const {
    JsonList list;
    if (status() == "expired") return list;
    for (const FlatEvent& event : recorded_.events) {
      const std::optional<double> value = number_in(event.field(series.field));
      if (value && event.type == series.type)
        list.add(JsonObject().set("timestamp", format_time(EventTime{event.time})).set("value", *value));
    }
    return list;
  }

  /// A stream or a subquery may have renamed or changed the field, so the input event with the same time is preferred.
  [[nodiscard]] std::optional<double> value_of(const FlatEvent& matched, const Series& series) const {
    const std::optional<double> own = number_in(matched.field(series.field));
    if (!data::equal_in_any_case(matched.type, series.type) && !outline_.streams.contains(matched.type))
      return std::nullopt;
    std::optional<double> input;
    for (const FlatEvent& event : std::ranges::equal_range(recorded_.events, matched.time, {}, &FlatEvent::time)) {
      if (event.type == series.type && (!input || input != own)) input = number_in(event.field(series.field));
    }
    return input ? input : own;
  }

  [[nodiscard]] JsonList matched_json(const Series& series) const {
    JsonList list;
    for (const FlatEvent& event : alert_.events) {
      JsonObject json = JsonObject().set("timestamp", format_time(EventTime{event.time}));
      if (const std::optional<double> value = value_of(event, series)) json.set("value", *value);
      list.add(json);
    }
    return list;
  }

  [[nodiscard]] JsonList thresholds_json(const Series& series) const {
    JsonList list;
    for (const Threshold& each : outline_.thresholds) {
      if (!is_about(each, series)) continue;
      JsonObject json = JsonObject().set("comparison", each.comparison);
      if (each.value) json.set("value", *each.value);
      if (!each.expression.empty()) json.set("expression", each.expression);
      list.add(json);
    }
    return list;
  }

  AlertFacts alert_;
  RuleOutline outline_;
  std::int64_t begin_ = alert_.time, end_ = alert_.time;
  KeyEvents recorded_;
  std::string_view status_;  // empty: the recording was read
  std::string reason_;
};

}  // namespace
}  // namespace alert_values

Result<JsonObject> alert_values_json(Services& services, const tenancy::Program& program,
                                     const alerts::StoredAlert& alert, const AlertValuesQuery& query) {
  alert_values::AlertFacts facts{.key = alert.alert.key, .time = alert.alert.time};
  facts.read(alert.alert.details);
  const std::vector<tenancy::Version> versions = services.directory.versions(program.id);
  const auto version = std::ranges::find(versions, alert.version, &tenancy::Version::number);
  engine::Compilation compiled;
  if (version != versions.end() || versions.empty())
    compiled = alert_values::compile_for_values(services, program, versions.empty() ? program.source : version->source);
  alert_values::RuleOutline outline;
  if (compiled.plan) outline = alert_values::RuleOutline::of(compiled, alert.alert.rule, facts);
  const alert_values::KeyEvents::Reader reader = alert_values::recording_reader(services, program.id);
  if (compiled.plan && outline.selections.empty() && facts.events.size() == 1) {
    alert_values::complete_event(reader, facts.events.front());
    outline = alert_values::RuleOutline::of(compiled, alert.alert.rule, facts);
  }
  alert_values::ValuesResponse response(std::move(facts), std::move(outline));
  if (compiled.plan) {
    response.read_recording(reader);
  } else {
    response.fail("unavailable",
                  fmt::format("version {} of the pipeline is no longer stored, or no longer compiles. Hint: open an "
                              "alert of the current version",
                              alert.version));
  }
  return response.json(query);
}

}  // namespace varpulis::server
