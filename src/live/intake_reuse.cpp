// Decides whether a reloaded program can keep the open sources and their decoders.
#include <algorithm>

#include "data/text.h"
#include "formats/windows/event_json.h"
#include "input/sigma_input.h"
#include "live/intake.h"

namespace varpulis::live {
namespace {

/// Decoders learn only once whether to flatten Windows events, and which types and original members the program reads.
bool flattens_alike(const plan::Plan& one, const plan::Plan& other) {
  if (!one.input.sigma_layouts || !other.input.sigma_layouts)
    return one.input.sigma_layouts == other.input.sigma_layouts;
  const auto reads = [](const plan::Plan& plan, std::string_view name) {
    const data::Projection::Type* const type = plan.projection.find(codec::sigma_event_type);
    return type != nullptr && std::ranges::count(type->fields, name) > 0;
  };
  const auto is_alike = [&](std::string_view name) { return reads(one, name) == reads(other, name); };
  return one.projection.types() == other.projection.types() &&
         std::ranges::all_of(formats::windows::flattened_members, is_alike);
}

auto time_columns_of(const plan::Plan& plan) {
  std::map<std::string, std::tuple<std::string, std::string, bool>> columns;
  for (const sema::SqlTable& table : plan.sql.tables) {
    if (!table.time_column.empty())
      columns[table.type] = {table.time_column, table.time_format, table.is_time_optional};
  }
  return columns;
}

}  // namespace

bool Intake::asks_the_same(const plan::Plan& one, const plan::Plan& other) {
  if (!flattens_alike(one, other) || time_columns_of(one) != time_columns_of(other)) return false;
  return std::ranges::equal(one.sources, other.sources, [](const sema::BoundSource& a, const sema::BoundSource& b) {
    const auto is_same = [](const auto& x, const auto& y) {
      return x.first == y.first && data::display(x.second) == data::display(y.second);
    };
    return a.event == b.event && a.connector == b.connector && a.type == b.type && a.tables == b.tables &&
           std::ranges::equal(a.parameters, b.parameters, is_same);
  });
}

}  // namespace varpulis::live
