#include "runtime/notices.h"

#include <unordered_map>

#include <algorithm>

#include "base/name.h"
#include "catalog/notice.h"

namespace varpulis::runtime {

using catalog::Notice;

namespace {

bool spells_number(const data::Column& column, std::uint32_t row) {
  if (column.kind == data::ColumnKind::text) return catalog::spells_number(column.texts[row].view());
  const data::Value value = column.value(row);
  return value.kind() == data::Kind::text && value.as_amount() == nullptr && catalog::spells_number(value.as_text());
}

/// The first row that has the field as what matters; rows.size(): none.
std::size_t first_with(const data::Rows& rows, std::string_view field, bool is_text) {
  const data::Column* const column = rows.batch->find(field);
  const bool may_be_text = column != nullptr && (column->kind == data::ColumnKind::text || column->kind == data::ColumnKind::dynamic);
  if (column == nullptr || (is_text && !may_be_text)) return rows.size();
  std::size_t first = 0;
  while (first < rows.size() && (column->is_absent(rows.row(first)) || (is_text && !spells_number(*column, rows.row(first))))) ++first;
  return first;
}

}  // namespace

Notices::Notices(const plan::Plan& plan, const RawTypes& types, const plan::FieldChecks& checks) {
  std::unordered_map<std::string_view, std::uint32_t> ranks;
  for (const plan::Stage& stage : plan.stages) ranks.emplace(stage.name, stage.rank);
  for (const std::string& type : plan.projection.types()) {
    if (types.find(type) == RawTypes::none) continue;
    for (const std::string& name : plan.projection.find(type)->fields) {
      const std::optional<Notice> notice = Notice::of(name);
      const auto stage = notice ? ranks.find(notice->stream) : ranks.end();
      if (stage == ranks.end()) continue;
      const std::string field = written_name(notice->field);
      const bool is_text = notice->kind == Notice::Kind::text;
      if (is_text && checks.may_be_text.contains({stage->second, notice->field})) continue;
      awaited_.push_back(
          {.type = types.find(type),
           .stage = stage->second,
           .is_text = is_text,
           .field = notice->field,
           .message =
               is_text
                   ? fmt::format("`{0}` of `{1}` is a string, so it never equals the number it is compared with. Hint: "
                                 "declare `{0}: float`, or write `float({0})`",
                                 field, type)
                   : fmt::format("event type `{1}` has a field `{0}`, which is shadowed by the top-level name `{0}`. "
                                 "Hint: write "
                                 "`{2}.{0}` to read the field",
                                 field, type, written_name(type))});
    }
  }
}

void Notices::look(const data::Epoch& epoch, const RawRows& raw, EffectBuffer& effects) {
  std::erase_if(awaited_, [&](const Awaited& each) {
    for (std::size_t t = 0; t < epoch.types.size(); ++t) {
      const data::Rows& rows = epoch.types[t];
      if (raw.numbers()[t] != each.type || rows.empty()) continue;
      const std::size_t first = first_with(rows, each.field, each.is_text);
      if (first == rows.size()) return false;
      effects.add_warning(rows, first, {.stage = each.stage, .op = 0, .text = fmt::format("notice {}: {}", each.is_text ? "text" : "hidden", each.field)}, each.message);
      return true;
    }
    return false;
  });
}

}  // namespace varpulis::runtime
