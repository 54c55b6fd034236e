#include "plan/event_keys.h"

#include <algorithm>

#include <fmt/ranges.h>

#include "data/text.h"

namespace varpulis::plan {
namespace {

std::vector<std::string> key_fields_of(const catalog::OperatorSpec& spec, std::string_view type) {
  const catalog::PatternPtr pattern = spec.pattern();
  const catalog::StateScope scope = spec.state_scope();
  catalog::FieldUse use;
  if (pattern && pattern->partition) pattern->partition->collect_fields(use);
  else if (!scope.keys.empty()) scope.keys.front()->collect_fields(use);
  if (!use.fields.empty() || scope.join_keys.empty()) return {use.fields.begin(), use.fields.end()};
  const auto own = std::ranges::find(scope.join_keys.front(), type, &catalog::SourceField::type);
  return own == scope.join_keys.front().end() ? std::vector<std::string>() : std::vector{own->field};
}

}  // namespace

bool follows_time(const Stage& stage) {
  return stage.settings.event_time || std::ranges::any_of(stage.operators, [](const catalog::BoundOperator& each) {
           return each.spec->needs_time();
         });
}

std::optional<std::size_t> row_at(const data::Rows& rows, std::uint32_t position) {
  std::size_t first = 0;
  for (std::size_t end = rows.size(); first < end;) {
    const std::size_t middle = first + (end - first) / 2;
    if (rows.position(middle) < position) first = middle + 1;
    else end = middle;
  }
  return first < rows.size() && rows.position(first) == position ? std::optional(first) : std::nullopt;
}

EventKeys::EventKeys(const Plan& plan) {
  for (const Stage& stage : plan.stages) {
    for (const std::string& type : stage.raw_types) {
      for (auto op = stage.operators.begin(); op != stage.operators.end() && !fields_.contains(type); ++op) {
        if (std::vector<std::string> own = key_fields_of(*op->spec, type); !own.empty())
          fields_.emplace(type, std::move(own));
      }
    }
  }
}

std::span<const std::string> EventKeys::fields(std::string_view type) const {
  const auto found = fields_.find(type);
  return found == fields_.end() ? std::span<const std::string>() : found->second;
}

data::Value EventKeys::value(const data::Rows& rows, std::size_t i) const {
  const auto value_of = [&](const std::string& field) {
    const data::Column* const column = rows.batch->find(field);
    return column == nullptr ? data::Value() : column->value(rows.row(i));
  };
  const std::span<const std::string> names = fields(rows.type_of(i));
  if (names.size() <= 1) return names.empty() ? data::Value() : value_of(names.front());
  data::Array parts;
  for (const std::string& name : names) {
    const data::Value part = value_of(name);
    parts.push_back(part.is_missing() ? data::Value::null() : part);
  }
  return data::Value::array(std::move(parts));
}

std::string EventKeys::text(std::string_view type, const data::Value& value) const {
  constexpr std::size_t shown_max = 80;
  if (value.is_missing()) return {};
  std::string shown;
  if (value.kind() == data::Kind::text) data::append_json_text(shown, value.as_text());
  else shown = data::display(value);
  if (shown.size() > shown_max) {
    std::size_t end = shown_max;
    while (end > 0 && (static_cast<unsigned char>(shown[end]) & 0xC0U) == 0x80U) --end;  // inside a UTF-8 sequence
    shown.replace(end, std::string::npos, "...");
  }
  return fmt::format("{}: {}", fmt::join(fields(type), ", "), shown);
}

}  // namespace varpulis::plan
