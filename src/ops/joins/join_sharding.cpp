#include "ops/joins/join_sharding.h"

#include <algorithm>

#include "catalog/key_fields.h"
#include "ops/rows/foreign_times.h"

namespace varpulis::ops {
namespace {

std::vector<catalog::SourceField> fields_of_equality(const JoinPlan& plan, std::size_t equality) {
  std::vector<catalog::SourceField> equal;
  equal.reserve(plan.width());
  for (const catalog::JoinSource& source : plan.sources)
    equal.push_back({.type = source.type, .field = source.key[equality]});
  return equal;
}

bool is_in_every_result(const JoinPlan& plan, std::size_t source) {
  for (std::size_t other = 0; other < plan.width(); ++other) {
    if (other != source && plan.preserves(other)) return false;
  }
  return true;
}

bool names_equality(const JoinPlan& plan, std::string_view field, std::size_t equality) {
  const std::size_t dot = field.find('.');
  if (dot == std::string_view::npos)
    return std::ranges::all_of(plan.sources,
                               [&](const catalog::JoinSource& each) { return each.key[equality] == field; });
  bool is_named = false;
  for (std::size_t s = 0; s < plan.width(); ++s) {
    const catalog::JoinSource& source = plan.sources[s];
    if (std::ranges::find(source.prefixes, field.substr(0, dot)) == source.prefixes.end()) continue;
    if (source.key[equality] != field.substr(dot + 1) || !is_in_every_result(plan, s)) return false;
    is_named = true;
  }
  return is_named;
}

}  // namespace

catalog::StateScope join_state_scope(const JoinPlan& plan) {
  if (!plan.computed_keys.empty()) return {.hint = "compare fields in `.on`, not computed values"};
  for (const catalog::JoinSource& source : plan.sources) {
    if (std::ranges::find(plan.sources, source.type, &catalog::JoinSource::type)->key != source.key)
      return {.hint = "compare the same fields on both sides of a self-join, or move the join to a separate program"};
  }
  catalog::StateScope scope{.rows = catalog::StateScope::Rows::of_one_key,
                            .keeps_lists = true,
                            .cross_key = catalog::StateScope::CrossKey::expiry,
                            .reads_foreign_rows = true};
  if (plan.is_asof() && plan.event_time) {  // rows expire by the watermark, which all shards share
    scope.cross_key = catalog::StateScope::CrossKey::none;
    scope.reads_foreign_rows = false;
  }
  for (std::size_t k = 0; k < plan.sources.front().key.size(); ++k)
    scope.join_keys.push_back(fields_of_equality(plan, k));
  return scope;
}

std::optional<catalog::CarriedField> carried_join_key(const JoinPlan& plan, std::string_view field) {
  if (field.starts_with(catalog::qualified_mark)) field.remove_prefix(1);
  for (std::size_t k = 0; k < plan.sources.front().key.size(); ++k) {
    if (names_equality(plan, field, k))
      return catalog::CarriedField{.name = {}, .instead = {}, .by_source = fields_of_equality(plan, k)};
  }
  return std::nullopt;
}

data::Rows rows_with_join_key(const JoinPlan& plan, const data::Rows& rows) {
  data::Bitmap keep(rows.size(), true);
  for (const catalog::JoinSource& source : plan.sources) {
    for (const std::string& field : source.key) {
      const data::Column* const column = rows.batch->find(field);
      if (column != nullptr && column->all_present()) continue;
      for (std::size_t i = 0; i < rows.size(); ++i) {
        if ((column == nullptr || column->is_missing(rows.row(i))) && rows.type_of(i) == source.type) keep.reset(i);
      }
    }
  }
  return keep.all() ? rows : rows.where(keep);
}

std::vector<std::int64_t> foreign_times(std::span<const JoinArrival> arrivals, const data::Rows& rows,
                                        const catalog::OperatorContext& context) {
  return latest_foreign_times(
      arrivals.size(), [&](std::size_t i) { return rows.position(arrivals[i].index); }, context);
}

}  // namespace varpulis::ops
