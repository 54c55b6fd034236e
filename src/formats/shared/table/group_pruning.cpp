#include "formats/shared/table/group_pruning.h"

#include <algorithm>

#include "data/compare.h"
#include "data/typed_text.h"
#include "formats/shared/table/arrow_scalar.h"

namespace varpulis::codec {
namespace {

/// A typed text equals two values, so its order alone does not show equality.
bool excludes_typed_text(const FieldBound& bound, const data::Value& value) {
  if (bound.accepts_equal && data::equal_typed(value, bound.constant)) return false;
  const std::partial_ordering order = data::order_typed(value, bound.constant);
  return (std::is_lt(order) && !bound.accepts_less) || (std::is_gt(order) && !bound.accepts_greater);
}

bool excludes_group(const FieldBound& bound, const TableInput& input, std::size_t group, const DecodeOptions& options) {
  const std::size_t column = input.schema.find(bound.field);
  if (column == data::Schema::npos) return false;
  const ArrowField* const field = input.field(column);
  if (field != nullptr && field->is_local_timestamp() && options.time_zone != nullptr) return false;
  ColumnStatistics range = input.statistics(group, column);
  if (field != nullptr && !field->as_duration.empty()) {
    // Only the reading that has the kind of the constant can pass. Negative values are ints in both, in different units.
    if (range.min.is_absent() || range.min.as_integer() < 0) return false;
    if (bound.constant.kind() == data::Kind::duration)
      range = {.min = marked_duration(*field, range.min), .max = marked_duration(*field, range.max)};
  }
  if (range.min.is_absent() || range.max.is_absent()) return false;
  if (field == nullptr && data::is_typed_text(range.min)) return excludes_typed_text(bound, range.min);
  const std::partial_ordering low = data::order(range.min, bound.constant),
                              high = data::order(range.max, bound.constant);
  if (low == std::partial_ordering::unordered || high == std::partial_ordering::unordered) return false;
  const bool may_pass = (bound.accepts_less && std::is_lt(low)) || (bound.accepts_greater && std::is_gt(high)) ||
                        (bound.accepts_equal && std::is_lteq(low) && std::is_gteq(high));
  return !may_pass;
}

}  // namespace

std::map<std::size_t, EventTime> prunable_groups(const TableInput& input, const TableEnvelope& envelope,
                                                 const DecodeOptions& options, const RowFilters& filters) {
  const auto alternatives = filters.alternatives_by_type.find(options.event_type);
  if (alternatives == filters.alternatives_by_type.end() || envelope.type_column()) return {};
  if (!envelope.timestamp_column() && !envelope.columns().empty()) return {};
  std::map<std::size_t, EventTime> groups;
  for (std::size_t group = 0; group < input.file->group_count(); ++group) {
    if (!input.file->group_rows(group)) return {};
    EventTime latest;
    if (envelope.timestamp_column()) {
      const ColumnStatistics times = input.statistics(group, *envelope.timestamp_column());
      if (times.may_have_nulls || times.min.is_missing() || times.max.is_missing()) return {};
      latest = times.max.as_time();
    }
    const auto fails = [&](const std::vector<FieldBound>& bounds) {
      return std::ranges::any_of(bounds,
                                 [&](const FieldBound& bound) { return excludes_group(bound, input, group, options); });
    };
    if (std::ranges::all_of(alternatives->second, fails)) groups.emplace(group, latest);
  }
  return groups;
}

}  // namespace varpulis::codec
