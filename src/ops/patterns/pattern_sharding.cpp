#include "ops/patterns/pattern_sharding.h"

#include <algorithm>

#include "catalog/pattern_forms.h"
#include "ops/patterns/correlation.h"

namespace varpulis::ops {
namespace {

/// A composite key is never missing, and a missing value satisfies no equality.
bool negates_without_key(const catalog::PatternDescription& pattern, const catalog::PatternNegation& negation) {
  const std::string key = catalog::field_named_by(*pattern.partition);
  const auto compares_key = [&](const catalog::StepCondition::Equality& each) {
    return catalog::field_named_by(*each.candidate) == key;
  };
  return !key.empty() && std::ranges::none_of(negation.condition.equalities, compares_key);
}

catalog::StateScope correlated_state_scope(const catalog::PatternDescription& pattern) {
  catalog::StateScope scope{.hint = "add `.partition_by` with a field that the events of all steps share"};
  std::optional<Correlation> correlation = correlation_of(pattern);
  if (!correlation) return scope;
  scope.rows = catalog::StateScope::Rows::of_one_key;
  scope.join_keys.push_back(std::move(correlation->fields));
  scope.inherits_turns = true;
  // Results never depend on other keys, but `out_of_order` compares a later step's event with the timeouts of all keys.
  if (pattern.within && pattern.steps.size() > 1) scope.cross_key = catalog::StateScope::CrossKey::expiry;
  return scope;
}

}  // namespace

catalog::StateScope pattern_state_scope(const catalog::PatternDescription& pattern) {
  using catalog::StateScope;
  if (pattern.trends || pattern.forecast) return {};
  if (pattern.on_timeout) return {.hint = "replace `.on_timeout` with a second pattern that ends in `NOT`"};
  if (std::ranges::any_of(pattern.steps, catalog::is_silence))
    return {.hint = "a leading `NOT` is not partitioned; move the pattern to a separate program"};
  if (!pattern.negations.empty() && pattern.selection != catalog::MatchSelection::next)
    return {.hint = "remove `.selection` or the negation, or move the pattern to a separate program"};
  if (!pattern.partition) return correlated_state_scope(pattern);
  const bool cancels = std::ranges::any_of(
      pattern.negations, [&](const catalog::PatternNegation& each) { return negates_without_key(pattern, each); });
  return {.rows = StateScope::Rows::of_one_key,
          .key = pattern.records_matches ? nullptr : pattern.partition,  // a record has its own
          .keys = {pattern.partition},
          .needs_whole_key = true,
          .inherits_turns = true,
          .cross_key = cancels ? StateScope::CrossKey::cancellation : StateScope::CrossKey::none,
          .reads_foreign_rows = true,
          .hint = "compare the key in each negation, as in `NOT Logout where user == login.user`"};
}

data::Rows keyless_negated_rows(const catalog::PatternDescription& pattern, const data::Rows& rows) {
  const data::Column* const key = rows.batch->find(catalog::field_named_by(*pattern.partition));
  if (key != nullptr && key->all_present()) return {};
  data::Bitmap keep(rows.size(), false);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (key != nullptr && !key->is_missing(rows.row(i))) continue;
    if (std::ranges::find(pattern.negations, rows.type_of(i), &catalog::PatternNegation::type) !=
        pattern.negations.end())
      keep.set(i);
  }
  return rows.where(keep);
}

}  // namespace varpulis::ops
