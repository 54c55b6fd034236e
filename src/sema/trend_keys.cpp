#include "sema/trend_keys.h"

#include <algorithm>

#include "base/name.h"

namespace varpulis::sema {
namespace {

bool is_end_of_trend(const std::string* name) { return name != nullptr && (*name == "first" || *name == "last"); }

/// Whether it means one event of a trend.
bool is_event_of_trend(const Analysis& analysis, const Scope& scope, const vpl::Expression& object) {
  const auto is_free = [&](const std::string* name) {
    return name != nullptr && scope.shape->find(*name) == nullptr && !analysis.global_slot(*name) &&
           (scope.locals == nullptr || scope.locals->find(*name) == nullptr);
  };
  const auto is_step = [&](const vpl::Expression& each) {
    const std::string* name = bare_name(each);
    return is_free(name) && std::ranges::find(scope.trends->steps, *name) != scope.trends->steps.end();
  };
  if (const auto* index = std::get_if<vpl::Index>(&object.node)) {
    const auto* place = std::get_if<vpl::IntegerLiteral>(&index->index->node);
    return is_step(*index->object) && place != nullptr && place->value == 0;
  }
  if (const auto* call = std::get_if<vpl::CallExpression>(&object.node)) {
    return is_end_of_trend(bare_name(*call->callee)) && call->arguments.size() == 1 && call->arguments[0].value &&
           is_step(*call->arguments[0].value);
  }
  return is_step(object) || (is_end_of_trend(bare_name(object)) && is_free(bare_name(object)));
}

}  // namespace

std::optional<Typed> lower_trend_key(Analysis& analysis, const Scope& scope, const vpl::Member& member) {
  if (scope.trends == nullptr || scope.shape == nullptr || is_over_rows(scope)) return std::nullopt;
  if (!is_event_of_trend(analysis, scope, *member.object)) return std::nullopt;
  const std::string& field = member.name.text;
  const bool is_key = std::ranges::find(scope.trends->keys, field) != scope.trends->keys.end();
  if (is_key && scope.shape->may_have(field)) return Typed{expr::field(field), {}};
  // An operator in between has made other fields, of which nothing is known or which lack the key.
  if (is_key || !scope.shape->closed) return std::nullopt;
  Diagnostic& found = analysis.error(
      code::field_of_trends, member.name.at,
      fmt::format("cannot read `{}` after `.trend_aggregate`: the field can differ between the aggregated trends",
                  field));
  found.help =
      fmt::format("partition by the field, `.partition_by({0})`, or aggregate it: `min_trends({0})`, `max_trends({0})`",
                  written_name(field));
  return no_value();
}

}  // namespace varpulis::sema
