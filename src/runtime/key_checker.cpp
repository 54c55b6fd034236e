#include "runtime/key_checker.h"

#include <algorithm>
#include <charconv>

#include "data/any_case.h"
#include "runtime/key_warning.h"

namespace varpulis::runtime {
namespace {

// The bits of FieldSample::kinds for a key. They are stored.
constexpr plan::KindSet key_is_number = 1, key_is_string = 2, key_is_digits = 4;

/// Whether the text is how an int is written. "007" and "A7" are identifiers of their own.
bool spells_integer(std::string_view text) {
  std::int64_t value = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), value);
  return result.ec == std::errc() && std::to_string(value) == text;
}

bool examines_string(plan::KindSet seen, bool is_sampled) {
  return (seen & (is_sampled ? key_is_digits : key_is_string)) == 0;
}

plan::KindSet key_kinds(const data::Value& value, plan::KindSet seen, bool is_sampled) {
  if (value.is_number()) return key_is_number;
  if (value.kind() != data::Kind::text || !examines_string(seen, is_sampled)) return 0;
  return spells_integer(value.as_text()) ? key_is_string | key_is_digits : key_is_string;
}

bool may_add_key_kind(data::ColumnKind column, plan::KindSet seen, bool is_sampled) {
  const bool is_dynamic = column == data::ColumnKind::dynamic;
  return ((is_dynamic || column == data::ColumnKind::number) && (seen & key_is_number) == 0) ||
         ((is_dynamic || column == data::ColumnKind::text) && examines_string(seen, is_sampled));
}

/// The input may also have the whole path as the name of a field.
data::Value nested_key(const plan::KeySource& source, const data::Batch& batch, std::size_t row) {
  const data::Value field = data::resolve_value(batch, source.input.field, row);
  if (field.is_missing()) return data::resolve_value(batch, source.path(), row);
  const data::Value* value = &field;
  for (const std::string& member : source.members) {
    value = value->kind() == data::Kind::map ? value->as_map().find(data::unmarked(member)) : nullptr;
    if (value == nullptr) return {};
  }
  return *value;
}

plan::KindSet converted_key_kinds(const plan::KeySource& source, plan::KindSet seen) {
  using enum plan::KeySource::Conversion;
  if (source.conversion == none || (seen & (key_is_number | key_is_digits)) == 0) return seen;
  return source.conversion == to_int ? key_is_number : key_is_digits;
}

std::string key_source_text(const plan::KeySource& source) {
  using enum plan::KeySource::Conversion;
  const std::string path(data::unmarked(source.path()));
  if (source.conversion == none) return fmt::format("`{}` of `{}`", path, source.input.type);
  return fmt::format("`{}({})` of `{}`", source.conversion == to_int ? "to_int" : "to_string", path, source.input.type);
}

std::string key_types_warning(const plan::KeySource& number, const plan::KeySource& string) {
  const std::string first = key_source_text(number), second = key_source_text(string);
  const std::string other =
      first == second ? "in some events and a string in others" : fmt::format("and {} is a string", second);
  return fmt::format(
      "{} is a number {}, so {}. Hint: convert the key to one type with `to_string(...)` or `to_int(...)`, or in SQL "
      "with CAST",
      first, other, different_keys_phrase);
}

}  // namespace

KeyChecker::KeyChecker(std::vector<plan::KeyCheck> checks, const RawTypes& types, FieldSamples& samples)
    : checks_(std::move(checks)), samples_(checks_.size()), watches_(types.size()) {
  for (std::size_t c = 0; c < checks_.size(); ++c) {
    for (const plan::KeySource& source : checks_[c].sources) {
      // No input field that is sampled begins with `#`.
      const std::string name = fmt::format("#key{} {}", source.members.size(), source.path());
      FieldSample* const sample = &samples[{source.input.type, name}];
      samples_[c].push_back(sample);
      const auto type = types.find(source.input.type);
      if (type == RawTypes::none) continue;
      std::vector<Watch>& watches = watches_[type];
      const auto known = std::ranges::find(watches, sample, &Watch::sample);
      if (known != watches.end()) known->checks.push_back(c);
      else watches.push_back({.source = source, .sample = sample, .checks = {c}});
    }
  }
}

void KeyChecker::look(const data::Epoch& epoch, const RawRows& raw, EffectBuffer& effects) {
  if (checks_.empty()) return;
  if (is_loaded_) decide_all(epoch, effects);
  std::vector<Sighting> found;
  for (std::size_t t = 0; t < epoch.types.size(); ++t) {
    const data::Rows& rows = epoch.types[t];
    if (rows.empty() || raw.numbers()[t] == RawTypes::none) continue;
    for (const Watch& watch : watches_[raw.numbers()[t]]) {
      scan(watch, rows, found);
      watch.sample->events = std::min<std::uint64_t>(watch.sample->events + rows.size(), sampled_events_max);
    }
  }
  // In the order of the input, so that the warning does not depend on where the epoch ends.
  std::ranges::stable_sort(found, {}, [](const Sighting& each) { return each.rows->position(each.index); });
  for (const Sighting& each : found) {
    each.watch->sample->kinds |= each.kinds;
    for (const std::size_t check : each.watch->checks) decide(check, *each.rows, each.index, effects);
  }
}

void KeyChecker::scan(const Watch& watch, const data::Rows& rows, std::vector<Sighting>& found) {
  const std::uint64_t sampled = sampled_events_max - std::min(watch.sample->events, sampled_events_max);
  plan::KindSet seen = watch.sample->kinds;
  const auto examine = [&](std::size_t i, const data::Value& value) {
    const plan::KindSet added = key_kinds(value, seen, i < sampled) & ~seen;
    seen |= added;
    if (added != 0) found.push_back({.rows = &rows, .index = i, .watch = &watch, .kinds = added});
  };
  if (!watch.source.members.empty()) {
    for (std::size_t i = 0; i < rows.size() && i < sampled; ++i)
      examine(i, nested_key(watch.source, *rows.batch, rows.row(i)));
    return;
  }
  const data::ColumnPtr column = data::resolve_column(*rows.batch, watch.source.input.field);
  for (std::size_t i = 0; column && i < rows.size() && may_add_key_kind(column->kind, seen, i < sampled); ++i) {
    const std::size_t row = rows.row(i);
    if (column->is_absent(row)) continue;
    if (column->kind == data::ColumnKind::dynamic) examine(i, column->values[row]);
    else examine(i, column->value(row));
  }
}

void KeyChecker::decide_all(const data::Epoch& epoch, EffectBuffer& effects) {
  const data::Rows* first = nullptr;
  for (const data::Rows& rows : epoch.types) {
    if (!rows.empty() && (first == nullptr || rows.position(0) < first->position(0))) first = &rows;
  }
  if (first == nullptr) return;
  is_loaded_ = false;
  for (std::size_t check = 0; check < checks_.size(); ++check) decide(check, *first, 0, effects);
}

void KeyChecker::decide(std::size_t check, const data::Rows& rows, std::size_t i, EffectBuffer& effects) const {
  const plan::KeyCheck& key = checks_[check];
  const auto first_with = [&](plan::KindSet kind) -> const plan::KeySource* {
    for (std::size_t s = 0; s < key.sources.size(); ++s) {
      if ((converted_key_kinds(key.sources[s], samples_[check][s]->kinds) & kind) != 0) return &key.sources[s];
    }
    return nullptr;
  };
  const plan::KeySource* const number = first_with(key_is_number);
  const plan::KeySource* const string = first_with(key_is_digits);
  if (number != nullptr && string != nullptr)
    effects.add_warning(rows, i, {.stage = key.stage, .op = 0, .text = key.topic}, key_types_warning(*number, *string));
}

}  // namespace varpulis::runtime
