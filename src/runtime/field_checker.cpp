#include "runtime/field_checker.h"

#include <algorithm>
#include <bit>

#include "base/name.h"
#include "data/any_case.h"

namespace varpulis::runtime {
namespace {

plan::KindSet kinds_in_column(const data::Column& column, const data::Rows& rows, std::size_t begin, std::size_t end) {
  plan::KindSet kinds = 0;
  for (std::size_t i = begin; i < end; ++i) {
    kinds |= plan::kind_set_of(column.value(rows.row(i)));
    if (column.kind != data::ColumnKind::dynamic && !column.is_absent(rows.row(i))) break;
  }
  return kinds;
}

/// Null counts only while there is nothing else, so that it does not matter where a scan stops.
plan::KindSet united_kinds(plan::KindSet a, plan::KindSet b) {
  const plan::KindSet values = (a | b) & ~plan::kind_bit(data::Kind::null);
  return values != 0 ? values : a | b;
}

std::size_t rows_before_position(const data::Rows& rows, std::uint32_t position) {
  std::size_t low = 0;
  for (std::size_t high = rows.size(); low < high;) {
    const std::size_t middle = (low + high) / 2;
    if (rows.position(middle) < position) low = middle + 1;
    else high = middle;
  }
  return low;
}

std::string kind_set_text(plan::KindSet kinds) {
  std::string text;
  for (; kinds != 0; kinds &= kinds - 1) {
    const auto kind = static_cast<data::Kind>(std::countr_zero(kinds));
    if (!text.empty()) text += " or ";
    text += kind == data::Kind::array ? "an " : "a ";
    text += kind == data::Kind::integer ? "number" : data::name(kind);
  }
  return text;
}

std::string absent_field_warning(const plan::FieldCheck& check, const plan::InputField& input) {
  if (check.need == plan::FieldCheck::Need::column)
    return fmt::format("column `{}` is missing in the sampled events of `{}`, so it is NULL there. Hint: {}",
                       input.field, input.type, plan::missing_column_hint(input.field));
  const bool is_bound = input.field == "window_start" || input.field == "window_end";
  return fmt::format(
      "an aggregate reads `{}`, which is missing in the sampled events of `{}`. Hint: {}", input.field, input.type,
      is_bound ? "the bounds of a window are known only after `.window`"
               : "check the field name; if the field is optional, give it a default with `coalesce(field, default)`");
}

std::string unequal_kinds_hint(const plan::FieldCheck& check, const plan::InputField& input, plan::KindSet kinds) {
  if (check.need == plan::FieldCheck::Need::kind_of_other)
    return "convert one of them with `to_string(...)` or `to_int(...)`; for a key, do so in an earlier stream";
  if (kinds == plan::kind_bit(data::Kind::array)) return "use `in` to look for a value in an array";
  if (check.constants != plan::kind_bit(data::Kind::text))
    return fmt::format("compare it with {}, or convert it", kind_set_text(kinds));
  return fmt::format("compare it with {}, or write `to_string({})`", kind_set_text(kinds),
                     check.name == input.field ? written_name(check.name) : check.name);
}

}  // namespace

FieldChecker::FieldChecker(plan::FieldChecks checks, const RawTypes& types)
    : checks_(std::move(checks)), open_(types.size()), keys_(checks_.keys, types, samples_) {
  const auto add = [&](const plan::InputField& input) {
    const auto [entry, is_new] = samples_.try_emplace({input.type, input.field});
    if (is_new && types.find(input.type) != RawTypes::none) open_[types.find(input.type)].push_back(entry);
  };
  for (const plan::FieldCheck& check : checks_.checks) {
    std::ranges::for_each(check.origins, add);
    std::ranges::for_each(check.other, add);
  }
}

void FieldChecker::look(const data::Epoch& epoch, const RawRows& raw, EffectBuffer& effects) {
  if (samples_.empty()) return;
  keys_.look(epoch, raw, effects);
  // Decisions see exactly the events up to the one that completes a sample, wherever the epoch ends.
  std::map<std::uint32_t, std::pair<const data::Rows*, std::size_t>> completing;  // by position
  bool is_sampling = false;
  for (std::size_t t = 0; t < epoch.types.size(); ++t) {
    const data::Rows& rows = epoch.types[t];
    if (rows.empty() || raw.numbers()[t] == RawTypes::none) continue;
    auto& open = open_[raw.numbers()[t]];
    std::erase_if(open, [](const auto& entry) { return entry->second.events >= sampled_events_max; });
    for (const auto& entry : open) {
      is_sampling = true;
      const std::size_t last = sampled_events_max - entry->second.events - 1;
      if (last < rows.size()) completing.try_emplace(rows.position(last), &rows, last);
    }
  }
  if (!is_sampling) return;
  std::uint32_t begin = 0;
  for (const auto& [position, row] : completing) {
    sample(epoch, raw, begin, position + 1);
    begin = position + 1;
    for (const plan::FieldCheck& check : checks_.checks) decide(check, *row.first, row.second, effects);
  }
  sample(epoch, raw, begin, epoch.positions);
}

void FieldChecker::sample(const data::Epoch& epoch, const RawRows& raw, std::uint32_t begin, std::uint32_t end) {
  for (std::size_t t = 0; t < epoch.types.size(); ++t) {
    const data::Rows& rows = epoch.types[t];
    if (rows.empty() || raw.numbers()[t] == RawTypes::none) continue;
    const std::size_t first = rows_before_position(rows, begin);
    const std::size_t after = rows_before_position(rows, end);
    for (const auto& entry : open_[raw.numbers()[t]]) {
      Sample& own = entry->second;
      if (own.events >= sampled_events_max) continue;
      own.events += after - first;
      if (const data::ColumnPtr column = data::resolve_column(*rows.batch, entry->first.second))
        own.kinds = united_kinds(own.kinds, kinds_in_column(*column, rows, first, after));
    }
  }
}

void FieldChecker::finish(EffectBuffer& effects) const {
  for (const plan::FieldCheck& check : checks_.checks) decide(check, {}, 0, effects);
}

FieldChecker::Evidence FieldChecker::evidence(const std::vector<plan::InputField>& origins) const {
  Evidence found;
  for (const plan::InputField& input : origins) {
    const Sample& own = samples_.at({input.type, input.field});
    const plan::KindSet kinds = united_kinds(found.kinds, own.kinds);
    if (own.events > 0 && (found.example == nullptr || kinds != found.kinds)) found.example = &input;
    found.kinds = kinds;
    found.is_complete = found.is_complete || own.events >= sampled_events_max;
    found.awaits_type = found.awaits_type || (own.events == 0 && !input.is_stream);
  }
  return found;
}

void FieldChecker::decide(const plan::FieldCheck& check, const data::Rows& rows, std::size_t i,
                          EffectBuffer& effects) const {
  const Evidence own = evidence(check.origins);
  const Evidence other = evidence(check.other);
  const bool is_due =
      rows.empty() || ((own.is_complete || other.is_complete) && !own.awaits_type && !other.awaits_type);
  if (!is_due || own.example == nullptr) return;
  const plan::InputField input{.type = own.example->type, .field = std::string(data::unmarked(own.example->field))};
  const auto warn = [&](std::string topic, std::string message) {
    effects.add_warning(rows, i, {.stage = check.stage, .op = check.op, .text = std::move(topic)}, std::move(message));
  };
  // The topics are those of ops/rows/misnamed_field.h and notices.h, which may have reported the same mistake.
  if (check.need == plan::FieldCheck::Need::presence || check.need == plan::FieldCheck::Need::column) {
    if (own.kinds == 0) warn("misnamed: " + input.field, absent_field_warning(check, input));
    return;
  }
  const plan::KindSet kinds = own.kinds & ~plan::kind_bit(data::Kind::null);
  const plan::KindSet wanted = (check.constants | other.kinds) & ~plan::kind_bit(data::Kind::null);
  if (kinds == 0 || wanted == 0 || (kinds & wanted) != 0) return;
  const std::string partner =
      other.example == nullptr
          ? std::string()
          : fmt::format("`{}` of `{}`, which is ", data::unmarked(other.example->field), other.example->type);
  warn(check.topic.empty() ? fmt::format("notice text: {}{}", input.field, partner) : check.topic,
       fmt::format("`{}` of `{}` is {} in the sampled events, so it never equals {}{}. Hint: {}", input.field,
                   input.type, kind_set_text(kinds), partner, kind_set_text(wanted),
                   unequal_kinds_hint(check, input, kinds)));
}

void FieldChecker::save(state::SnapshotWriter& to) const {
  const auto begun = std::ranges::count_if(samples_, [](const auto& entry) { return entry.second.events > 0; });
  if (begun == 0) return;
  to.put(static_cast<std::uint64_t>(begun));
  for (const auto& [key, own] : samples_) {
    if (own.events == 0) continue;
    to.put(key.first);
    to.put(key.second);
    to.put(own.events);
    to.put(own.kinds);
  }
}

Result<void> FieldChecker::load(state::SnapshotReader& from) {
  std::uint64_t size = 0;
  if (!from.at_end()) VARPULIS_CHECK(from.get(size));
  for (; size > 0; --size) {
    std::pair<std::string, std::string> key;
    Sample saved;
    VARPULIS_CHECK(from.get(key.first));
    VARPULIS_CHECK(from.get(key.second));
    VARPULIS_CHECK(from.get_numbers(saved.events, saved.kinds));
    if (saved.kinds >= 2 * plan::kind_bit(data::Kind::map))
      return Error(ErrorCode::invalid_data, "corrupt snapshot: unknown value type in the sample of a field");
    if (const auto found = samples_.find(key); found != samples_.end()) found->second = saved;
  }
  keys_.note_load();
  return {};
}

}  // namespace varpulis::runtime
