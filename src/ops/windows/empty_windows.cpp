#include "ops/windows/empty_windows.h"

#include <algorithm>

#include "catalog/key_fields.h"
#include "data/column_builder.h"

namespace varpulis::ops {

void fill_key_aggregates(const AggregatePlan& plan, const data::Column& keys, std::span<const std::uint32_t> empty,
                         std::vector<data::ColumnPtr>& results) {
  if (!plan.partition) return;
  const std::string key_text = plan.partition->key->text();
  const std::vector<std::string> fields = catalog::fields_of_key(catalog::written_key(*plan.partition->key));
  for (std::size_t k = 0; k < plan.calls.size(); ++k) {
    const catalog::BoundAggregate& call = plan.calls[k];
    const bool picks_one = call.descriptor->name == "first" || call.descriptor->name == "last";
    if (!picks_one || arguments_given(call) != 1 || !call.arguments[0]) continue;
    const std::string argument = call.arguments[0]->text();
    const auto field = static_cast<std::size_t>(std::ranges::find(fields, argument) - fields.begin());
    if (argument != key_text && field == fields.size()) continue;
    const auto key_of = [&](std::size_t row) {
      data::Value key = keys.value(row);
      if (argument == key_text) return key;
      // A list omits missing values, and then does not show which field each element belongs to.
      return key.kind() == data::Kind::array && key.as_array().size() == fields.size() ? key.as_array()[field]
                                                                                       : data::Value();
    };
    data::ColumnBuilder filled;
    std::size_t next = 0;
    for (std::size_t row = 0; row < keys.rows; ++row) {
      const bool is_empty = next < empty.size() && empty[next] == row;
      if (is_empty) ++next;
      const data::Value value = is_empty ? key_of(row) : results[k]->value(row);
      value.is_missing() ? filled.null(row) : filled.value(row, value);
    }
    results[k] = filled.finish(keys.rows);
  }
}

void report_expired_keys(const catalog::EmptyWindows& empty, const data::Rows& rows,
                         std::span<const std::uint32_t> expired, catalog::Effects& effects) {
  if (expired.empty()) return;
  effects.count(catalog::Counter::empty_window_key_expired, expired.size());
  if (!empty.warns_of_expiry) return;
  effects.warn_once(
      rows, expired.front(), "key expired",
      fmt::format("a key had no events in {} consecutive windows and gets no more empty results until its next event. "
                  "Hint: set `retain:` in `.window` to choose this number",
                  empty.retained));
}

}  // namespace varpulis::ops
