#include "sql/grouping.h"

#include "sql/codes.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {

std::optional<Term> UngroupedResolver::resolve(const Expression& expression, Type wanted) {
  if (window_bound(expression, window_, *this) == WindowBound::none) return RowResolver::resolve(expression, wanted);
  diagnostics_
      .error(code::unsupported, expression.at,
             "a window bound in WHERE, a computed key or an aggregate is not supported")
      .help = "use it in SELECT or HAVING, outside aggregates; rename the bounds of an inner window with AS";
  return Term{nodes::null(expression.at)};
}

std::optional<Term> GroupResolver::resolve(const Expression& expression, Type wanted) {
  if (const WindowBound bound = window_bound(expression, window_, *this); bound != WindowBound::none)
    return bound_term(bound, expression.at);
  const auto is_key = [&](const Expression* key) { return is_same(*key, expression); };
  if (is_aggregate(expression) || std::ranges::any_of(window_.keys, is_key)) return field(expression, wanted);
  if (expression.kind == Expression::Kind::column) {
    const std::string& name = expression.path.back().text;
    diagnostics_.error(code::invalid, expression.at, fmt::format("column `{}` is neither grouped nor aggregated", name))
        .help =
        "add it to GROUP BY, or use an aggregate such as MAX; GROUP BY and HAVING cannot use the aliases of SELECT";
  } else if (expression.kind == Expression::Kind::call && expression.text.starts_with(window_.call->text + "_")) {
    diagnostics_.error(code::invalid, expression.at, fmt::format("{} does not match the window", expression.text))
        .help =
        window_.is_table_function ? "select window_start or window_end" : "pass the same arguments as in GROUP BY";
  } else {
    return std::nullopt;
  }
  return Term{nodes::null(expression.at)};
}

Column GroupResolver::lineage(const Expression& expression) {
  const WindowBound bound = window_bound(expression, window_, *this);
  if (bound == WindowBound::none || (bound == WindowBound::start && window_.is_session())) return {};
  return {.time_shift = bound == WindowBound::start ? window_.size : 0};
}

/// A VPL session ends at its last row, and a SQL session one gap later. `window_time` is the last millisecond.
Term GroupResolver::bound_term(WindowBound bound, SourceSpan at) const {
  if (bound == WindowBound::start) return {nodes::name("window_start", at), Type::timestamp};
  const std::int64_t shift = (window_.is_session() ? window_.size : 0) - (bound == WindowBound::time ? 1'000'000 : 0);
  return {shifted_time(nodes::name("window_end", at), shift), Type::timestamp};
}

Term GroupResolver::field(const Expression& value, Type wanted) {
  if (wanted != Type::timestamp) wanted = Type::unknown;
  const auto [found, is_new] = fields_.try_emplace({canonical_text(value), wanted});
  Column& column = found->second;
  if (is_new) {
    const bool is_key = !is_aggregate(value);
    Term term =
        is_key ? translate_term(value, rows_, diagnostics_) : translate_aggregate(value, rows_, diagnostics_, wanted);
    column = {.name = fmt::format("{}_{}", is_key ? "key" : value.text, fields_.size()), .type = term.type};
    if (is_key) term = {nodes::call("first", nodes::list(with_explicit_null(std::move(term))), value.at)};
    arguments_.push_back(nodes::argument(column.name, std::move(term.value)));
  }
  return {nodes::name(column.name, value.at), column.type};
}

std::vector<vpl::Call> GroupResolver::take_calls() {
  const SourceSpan at = window_.call->at;
  std::vector<vpl::Argument> keys;
  keys.reserve(window_.keys.size());
  for (const Expression* key : window_.keys)
    keys.push_back(nodes::argument(with_explicit_null(translate_term(*key, rows_, diagnostics_))));
  std::vector<vpl::Call> calls;
  if (!keys.empty()) calls.push_back(nodes::operator_call("partition_by", std::move(keys), at));
  calls.push_back(window_.operator_call());
  if (arguments_.empty()) arguments_.push_back(nodes::argument("rows", nodes::call("count", {}, at)));
  calls.push_back(nodes::operator_call("aggregate", std::move(arguments_), at));
  return calls;
}

}  // namespace varpulis::sql
