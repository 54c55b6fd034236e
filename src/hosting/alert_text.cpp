#include "hosting/alert_text.h"

#include <algorithm>

#include "base/json_quoted.h"
#include "catalog/pattern_forms.h"
#include "catalog/unknown_position.h"
#include "data/fingerprint.h"
#include "data/text.h"
#include "data/value_types.h"

namespace varpulis::hosting {
namespace {

constexpr std::size_t listed_bytes_max = 2 << 10;     // of a message or of fields, in the summary
constexpr std::size_t details_bytes_max = 256 << 10;  // then further parts are left out

char small_letter(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

/// Of a step or a negation.
JsonObject step_json(const auto& step, bool is_absent, bool repeats) {
  JsonObject json;
  json.set("name", step.alias.empty() ? step.type : step.alias).set("event_type", step.type);
  if (!step.condition.text.empty()) json.set("condition", step.condition.text);
  return json.set("absent", is_absent).set("repeats", repeats);
}

std::string key_of(const Finding& finding, std::string_view key_field) {
  if (finding.match)
    return finding.match->partition.is_missing() ? std::string() : data::display(finding.match->partition);
  const data::Value* key = finding.event ? finding.event->fields.find(key_field) : nullptr;
  if (key == nullptr && !finding.results.empty()) key = finding.results.front().fields.find(key_field);
  return key == nullptr ? std::string() : data::display(*key);
}

std::string listed_message(const std::string& message) {
  std::size_t end = std::min(message.size(), listed_bytes_max);
  while (end > 0 && end < message.size() && (static_cast<unsigned char>(message[end]) & 0xc0U) == 0x80U) --end;
  return end == message.size() ? message : message.substr(0, end) + "…";
}

void add_listed_fields(JsonObject& to, const data::Map& fields) {
  const std::string json = fields_json(fields).text();
  if (json.size() <= listed_bytes_max) data::set_types(to.set_json("fields", json), fields);
}

std::string summary_of(const Finding& finding) {
  const std::size_t events = finding.match   ? finding.match->events.size() + finding.match->left_out
                             : finding.event ? 1
                                             : 0;
  JsonObject json = JsonObject().set("severity", finding.level.name()).set("event_count", events);
  if (finding.is_backfill) json.set("backfill", true);
  if (!finding.messages.empty()) json.set("message", listed_message(finding.messages.front()));
  if (!finding.results.empty()) add_listed_fields(json, finding.results.front().fields);
  else if (finding.event) add_listed_fields(json, finding.event->fields);
  return json.text();
}

/// Writes the details and the values for searches together, so that a search finds what is shown.
class Details {
 public:
  explicit Details(Alert& alert) : alert_(alert) {}

  void write(const Finding& finding, std::string_view pattern) {
    left_out_ = finding.left_out;
    alert_.values = "\n";
    alert_.details = "{\"messages\": [";
    for (const std::string& message : finding.messages) {
      if (add_element(json_quoted(message))) add_value({}, message);
    }
    alert_.details += "], \"results\": [";
    for (const ShownEvent& result : finding.results) {
      if (add_element(result.json().text())) add_values(result.fields);
    }
    alert_.details += "], \"told\": [";
    for (const std::string& connector : finding.is_silenced ? finding.written : finding.told)
      add_element(json_quoted(connector));
    alert_.details += "], \"events\": [";
    if (finding.event) add_event(*finding.event, finding.root, {});
    if (finding.match) add_events(*finding.match);
    alert_.details += fmt::format("], \"left_out\": {}", left_out_);
    if (finding.match) add_match(*finding.match, pattern);
    alert_.details += '}';
  }

 private:
  bool add_element(const std::string& json) {
    if (alert_.details.size() + json.size() > details_bytes_max) {
      ++left_out_;
      return false;
    }
    if (!alert_.details.ends_with('[')) alert_.details += ", ";
    alert_.details += json;
    return true;
  }
  void add_value(std::string_view name, std::string_view value) {
    const auto add = [this](std::string_view text) {
      for (const char c : text) alert_.values += c == '\n' ? ' ' : small_letter(c);
    };
    add(name);
    alert_.values += '=';
    add(value);
    alert_.values += '\n';
  }
  void add_values(const data::Map& fields) {
    for (const auto& [name, value] : fields.entries()) add_value(name, data::display(value));
  }
  void add_event(const ShownEvent& event, std::uint64_t position, std::optional<std::uint32_t> step) {
    JsonObject json = event.json();
    // A state of an early release does not say where its events stood.
    json.set("position", position == catalog::unknown_position ? -1 : static_cast<std::int64_t>(position));
    if (step) json.set("step", *step);
    if (add_element(json.text())) add_values(event.fields);
  }
  void add_events(const catalog::MatchRecord& match) {
    // A program that reads the id of its matches records long ones whole: their middle is left out here.
    const std::size_t count = match.events.size(), skipped = count - std::min<std::size_t>(count, alert_events_max);
    for (std::size_t i = 0; i + skipped < count; ++i) {
      const catalog::MatchRecord::Event& event = match.events[i < alert_events_max / 2 ? i : i + skipped];
      add_event({.type = match.pattern->steps[event.step].type, .time = event.time, .fields = *event.fields},
                event.position, event.step);
    }
    left_out_ += match.left_out + skipped;
  }
  void add_match(const catalog::MatchRecord& match, std::string_view pattern) {
    alert_.details += fmt::format(R"(, "match": {{"id": "{}", "timed_out": {}, )", match.id, match.timed_out);
    if (match.deadline) alert_.details += fmt::format(R"("deadline": "{}", )", format_time(*match.deadline));
    alert_.details += pattern;
    alert_.details += '}';
  }

  Alert& alert_;
  std::uint64_t left_out_ = 0;
};

}  // namespace

std::string pattern_members(const catalog::PatternDescription& pattern, std::string_view described) {
  constexpr std::string_view call = "match(";
  if (described.starts_with(call)) described = described.substr(call.size(), described.size() - call.size() - 1);
  JsonList steps;
  for (const auto& step : pattern.steps) steps.add(step_json(step, catalog::is_silence(step), step.repeats()));
  for (const auto& negation : pattern.negations) steps.add(step_json(negation, true, false));
  std::string text = "\"pattern\": " + json_quoted(described);
  if (pattern.within)
    text += fmt::format(", \"within_ms\": {}", *pattern.within / static_cast<std::uint64_t>(ns_per_ms));
  return text + ", \"steps\": " + steps.text();
}

std::pair<std::string, std::string> rule_and_key(const Finding& finding, const catalog::AlertLifecycle& given,
                                                 std::string_view key_field) {
  return {given.name.empty() ? finding.stream.substr(0, finding.stream.find('#')) : given.name,
          given.key && (!given.name.empty() || !finding.match) ? *given.key : key_of(finding, key_field)};
}

Alert summarized_alert_of(const Finding& finding) {
  std::string identity;
  data::append_bytes(identity, finding.stream);
  data::append_bytes(identity, finding.root);
  data::append_bytes(identity, static_cast<std::uint64_t>(finding.time.ns));
  if (!finding.lifecycle.name.empty()) {
    data::append_bytes(identity, finding.rule);
    data::append_bytes(identity, finding.key);
  }
  Alert alert{.rule = finding.rule,
              .key = finding.key,
              .time = finding.time.ns,
              .fingerprint = data::fingerprint(identity),
              .summary = summary_of(finding),
              .position = finding.position,
              .is_silenced = finding.is_silenced,
              .resolve_after = finding.lifecycle.resolve_after};
  if (!finding.is_silenced) alert.trackers = finding.trackers;
  return alert;
}

Alert alert_of(const Finding& finding, std::string_view pattern) {
  Alert alert = summarized_alert_of(finding);
  Details(alert).write(finding, pattern);
  return alert;
}

}  // namespace varpulis::hosting
