#include "runtime/arrival_order.h"

#include <algorithm>

#include "data/any_case.h"

namespace varpulis::runtime {
namespace {

/// Null: no time has to change.
data::KeysPtr keys_in_arrival_order(const data::Rows& rows, const std::string& time_column, const data::Epoch& epoch) {
  const data::ColumnPtr column = data::resolve_column(*rows.batch, time_column);
  std::shared_ptr<data::Keys> keys;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::int64_t clock = epoch.clock[rows.position(i)];
    if (rows.time(i).ns >= clock && !epoch.is_outlier(rows.position(i), rows.time(i))) continue;
    if (column && !column->is_absent(rows.row(i))) continue;
    if (!keys) keys = std::make_shared<data::Keys>(*rows.keys);
    keys->time[rows.row(i)] = clock;
  }
  return keys;
}

}  // namespace

std::optional<data::Epoch> with_arrival_order(const plan::Plan& plan, const data::Epoch& epoch) {
  std::optional<data::Epoch> changed;
  if (epoch.in_order) return changed;
  for (const sema::SqlTable& table : plan.sql.tables) {
    for (std::size_t t = 0; table.is_time_optional && t < epoch.types.size(); ++t) {
      const data::Rows& rows = epoch.types[t];
      if (rows.empty() || *rows.type != table.type) continue;
      data::KeysPtr keys = keys_in_arrival_order(rows, table.time_column, epoch);
      if (!keys) continue;
      if (!changed) changed = epoch;
      changed->types[t].keys = std::move(keys);
    }
  }
  return changed;
}

}  // namespace varpulis::runtime
