#include "compare/alert.h"

#include <algorithm>

#include "data/fingerprint.h"
#include "data/text.h"

namespace varpulis::compare {
namespace {

/// As it is given out. Empty: missing.
std::string printed(const data::Value& value) {
  std::string text;
  data::JsonLosses losses;
  if (!value.is_missing()) data::append_json(text, value, losses);
  return text;
}

std::string begun_with(std::string_view type, std::string_view kind) {
  std::string bytes;
  data::append_bytes(bytes, type);
  data::append_bytes(bytes, kind);
  return bytes;
}

void append_moment(std::string& bytes, EventTime time) {
  data::append_bytes(bytes, static_cast<std::uint64_t>(time.ns));
}

void append_key(std::string& bytes, const MadeRow& made) {
  for (const auto& [name, value] : made.key.entries()) data::append_bytes(bytes, printed(value));
}

data::Value field_of(const Alert& alert, std::string_view name) {
  const data::Value* const value = alert.fields ? alert.fields->find(name) : nullptr;
  return value == nullptr ? data::Value() : *value;
}

}  // namespace

bool Ignored::has(std::string_view field) const {
  // How long a lookup took is the one field that differs from run to run.
  return field == "enrich_latency_ms" || std::ranges::find(fields, field) != fields.end();
}

std::string content_of(const Alert& alert, const Ignored& ignored) {
  std::string bytes = begun_with(alert.type, alert.fields ? "output" : "");
  if (!ignored.time) append_moment(bytes, alert.time);
  data::append_bytes(bytes, alert.message && !ignored.has("message") ? "!" + *alert.message : "");
  if (!alert.fields) return bytes;
  std::vector<const data::Map::Entry*> entries;
  for (const data::Map::Entry& entry : alert.fields->entries()) {
    if (!ignored.has(entry.first)) entries.push_back(&entry);
  }
  std::ranges::sort(entries, [](const auto* a, const auto* b) { return a->first < b->first; });
  for (const data::Map::Entry* const entry : entries) {
    data::append_bytes(bytes, entry->first);
    data::append_bytes(bytes, printed(entry->second));
  }
  return bytes;
}

std::string subject_of(const Alert& alert) {
  const MadeRow* const made = alert.origin.made.get();
  std::string bytes = begun_with(alert.type, made == nullptr ? "events" : made->deadline ? "deadline" : "made");
  if (made != nullptr && made->deadline) {
    append_moment(bytes, *made->deadline);
  } else {
    for (const std::uint64_t position : alert.positions) data::append_bytes(bytes, position);
  }
  if (made != nullptr) append_key(bytes, *made);
  if (made != nullptr ? made->lacks_key : alert.positions.empty()) append_moment(bytes, alert.time);
  return bytes;
}

std::string rough_subject_of(const Alert& alert) {
  if (alert.origin.match && !alert.positions.empty()) {
    std::string bytes = begun_with(alert.type, "ends");
    data::append_bytes(bytes, alert.positions.front());
    data::append_bytes(bytes, alert.positions.back());
    return bytes;
  }
  if (!alert.origin.made || !alert.origin.made->end) return subject_of(alert);
  std::string bytes = begun_with(alert.type, "window");
  append_moment(bytes, alert.time);
  append_key(bytes, *alert.origin.made);
  return bytes;
}

std::vector<ChangedValue> changed_values(const Alert& before, const Alert& after, const Ignored& ignored) {
  std::vector<ChangedValue> changed;
  const auto add = [&](const std::string& name, data::Value was, data::Value is) {
    if (printed(was) != printed(is))
      changed.push_back({.name = name, .before = std::move(was), .after = std::move(is)});
  };
  const auto time = [](const Alert& of) { return data::Value::text(format_time(of.time)); };
  const auto message = [](const Alert& of) { return of.message ? data::Value::text(*of.message) : data::Value(); };
  if (!ignored.time) add("timestamp", time(before), time(after));
  if (!ignored.has("message")) add("message", message(before), message(after));
  for (const Alert* const side : {&after, &before}) {
    if (!side->fields) continue;
    for (const auto& [name, value] : side->fields->entries()) {
      const bool is_told = side == &before && !field_of(after, name).is_missing();
      if (!is_told && !ignored.has(name)) add(name, field_of(before, name), field_of(after, name));
    }
  }
  return changed;
}

}  // namespace varpulis::compare
