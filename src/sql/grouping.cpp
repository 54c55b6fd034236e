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
  if (expression.over) return RowResolver::resolve(expression, wanted);
  if (is_aggregate(expression) || std::ranges::any_of(window_.keys, is_key)) return field(expression, wanted);
  if (expression.kind == Expression::Kind::column) {
    const std::string& name = expression.path.back().text;
    diagnostics_.error(code::invalid, expression.at, fmt::format("column `{}` is neither grouped nor aggregated", name))
        .help =
        "add it to GROUP BY, or use an aggregate such as MAX; GROUP BY and HAVING cannot use the aliases of SELECT";
  } else if (window_.call != nullptr && expression.kind == Expression::Kind::call &&
             expression.text.starts_with(window_.call->text + "_")) {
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
  if (bound != WindowBound::none) return window_.column(bound);
  const auto is_key = [&](const Expression* key) { return is_same(*key, expression); };
  if (window_.call != nullptr || std::ranges::none_of(window_.keys, is_key)) return {};
  // The bounds of an inner window still describe the groups.
  const Column key = rows_.lineage(expression);
  return key.window ? Column{.is_event_time = key.is_event_time,
                             .time_shift = key.time_shift,
                             .time_lag = key.time_lag,
                             .window = key.window}
                    : Column{};
}

/// A VPL session ends at its last row, and a SQL session one gap later. `window_time` is the last millisecond.
Term GroupResolver::bound_term(WindowBound bound, SourceSpan at) {
  std::string name = bound == WindowBound::start ? "window_start" : "window_end";
  if (window_.is_cumulative()) {
    // Only `.window` passes its bounds on.
    const std::string item = "cumulative_" + name;
    if (fields_.try_emplace({item, Type::timestamp}).second)
      arguments_.push_back(nodes::argument(item, nodes::name(name, at)));
    name = item;
  }
  std::int64_t shift = -window_.shift;
  if (bound != WindowBound::start)
    shift += (window_.is_session() ? window_.size : 0) - (bound == WindowBound::time ? 1'000'000 : 0);
  return {shifted_time(nodes::name(name, at), shift), Type::timestamp};
}

Term GroupResolver::field(const Expression& value, Type wanted) {
  if (has_key_fields_ && !is_aggregate(value)) {
    const auto key = std::ranges::find_if(window_.keys, [&](const Expression* each) { return is_same(*each, value); });
    return {nodes::name(key_field(static_cast<std::size_t>(key - window_.keys.begin())), value.at),
            translate_term(value, rows_, diagnostics_).type};
  }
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

std::vector<vpl::Argument> GroupResolver::take_aggregates(SourceSpan at) {
  if (arguments_.empty()) arguments_.push_back(nodes::argument("rows_0", nodes::call("count", {}, at)));
  return std::move(arguments_);
}

std::vector<vpl::Call> GroupResolver::take_calls(vpl::Call window, std::span<const Expression* const> keys) {
  const SourceSpan at = window.at;
  std::vector<vpl::Argument> parts;
  parts.reserve(keys.size());
  for (const Expression* key : keys)
    parts.push_back(nodes::argument(with_explicit_null(translate_term(*key, rows_, diagnostics_))));
  std::vector<vpl::Call> calls;
  if (!parts.empty()) calls.push_back(nodes::operator_call("partition_by", std::move(parts), at));
  calls.push_back(std::move(window));
  if (arguments_.empty()) arguments_.push_back(nodes::argument("rows", nodes::call("count", {}, at)));
  calls.push_back(nodes::operator_call("aggregate", std::move(arguments_), at));
  return calls;
}

}  // namespace varpulis::sql
