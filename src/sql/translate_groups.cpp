// GROUP BY: in windows, in the windows of an earlier aggregation, or without a window.
#include "sql/clauses.h"
#include "sql/codes.h"
#include "sql/grouping.h"
#include "sql/select_list.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

/// Whether every aggregate of the query can give a row back when that row changes.
bool can_retract(const Query& query, const Query& results) {
  bool can = true;
  const auto check = [&](const Expression& root) {
    walk(root, [&](const Expression& each) {
      can = can &&
            !is_among(each.kind == Expression::Kind::call ? each.text : "",
                      {"FIRST_VALUE", "LAST_VALUE", "ANY_VALUE", "ARBITRARY", "ARRAY_AGG", "LISTAGG", "STRING_AGG"});
      return true;
    });
  };
  for (const NamedExpression& item : results.items) check(item.value);
  if (query.having) check(*query.having);
  return can;
}

class GroupTranslation {
 public:
  GroupTranslation(Chain& chain, const Query& query, const Query& results, WindowClause window)
      : chain_(chain), query_(query), results_(results), window_(std::move(window)), at_(grouping_cause(query)->at) {}

  bool run() {
    if (window_.call != nullptr) return add_windows();
    chain_.filter(without_applied_limits(chain_, query_.where));
    if (const Expression* const key = chain_.window_key(window_.keys)) return regroup(*key);
    if (!can_retract(query_, results_)) {
      chain_.settle("this aggregate", at_);
      chain_.use_watermark(at_);  // it depends on the order of the rows
    }
    chain_.flow.out_of_order.reset();
    if (chain_.flow.updates) add_table_aggregate();
    else add_running_aggregate();
    return true;
  }

 private:
  /// Resolves the results, lets `aggregate` add the operators that compute them, and adds HAVING and SELECT.
  template <typename Aggregate>
  void add_results(Aggregate aggregate, bool has_key_fields = false) {
    const Flow input = chain_.flow;
    GroupResolver groups(input, window_, chain_.diagnostics());
    if (has_key_fields) groups.use_key_fields();
    Chain::Selected selected = chain_.prepare_select(results_, groups);
    std::optional<vpl::Expression> having;
    if (query_.having) having = translate_condition(*query_.having, groups, chain_.diagnostics());
    aggregate(groups);
    chain_.leave_tables();
    chain_.flow.time_column.reset();
    if (having) chain_.filter(std::move(*having));
    chain_.finish_select(results_, std::move(selected));
  }

  void add_all(std::vector<vpl::Call> calls) {
    for (vpl::Call& call : calls) chain_.add(std::move(call));
  }

  bool add_windows() {
    const Expression& time = window_.call->operands.front();
    const std::optional<std::int64_t> shift = chain_.order_by_time(time);
    if (!shift) return false;
    window_.shift = *shift;
    hide_inner_bounds(time.at);
    UngroupedResolver ungrouped(chain_.flow, window_, chain_.diagnostics());
    if (const std::optional<Expression> condition = without_applied_limits(chain_, query_.where))
      chain_.filter(translate_condition(*condition, ungrouped, chain_.diagnostics()));
    add_results([&](GroupResolver& groups) {
      if (!window_.is_cumulative()) return add_all(groups.take_calls(window_.operator_call(), window_.keys));
      std::vector<vpl::Argument> arguments =
          nodes::list(duration_argument("size", window_.size, at_), duration_argument("step", window_.slide, at_),
                      duration_argument("offset", window_.shifted_offset(), at_));
      add_keyed("sql.group", std::move(arguments), key(ungrouped), groups);
    });
    return true;
  }

  /// In VPL, a field named `window_start` or `window_end` would hide the bound of the next window.
  void hide_inner_bounds(SourceSpan at) {
    Relation& relation = chain_.flow.relation;
    const auto is_bound = [](const Column& each) {
      return is_among(each.field_name(), {"window_start", "window_end"});
    };
    if (relation.is_open || std::erase_if(relation.columns, is_bound) == 0) return;
    std::vector<vpl::Argument> fields;
    fields.reserve(relation.columns.size());
    for (const Column& column : relation.columns)
      fields.push_back(nodes::argument(nodes::name(column.field_name(), at)));
    chain_.add("select", std::move(fields), at);
  }

  bool regroup(const Expression& bound) {
    std::optional<vpl::Call> window = chain_.window_of(bound);
    if (!window) return false;
    // One window has one value of each of its exact bounds.
    const std::optional<WindowRole> role = chain_.rows().lineage(bound).window;
    std::vector<const Expression*> keys = window_.keys;
    std::erase_if(keys, [&](const Expression* key) {
      const std::optional<WindowRole> other = chain_.rows().lineage(*key).window;
      return role && other && other->window == role->window && role->is_exact && other->is_exact;
    });
    add_results([&](GroupResolver& groups) { add_all(groups.take_calls(std::move(*window), keys)); });
    return true;
  }

  void add_running_aggregate() {
    if (chain_.input_ends() || chain_.stream().needs_finite_input) {
      return add_results([&](GroupResolver& groups) {
        RowResolver rows = chain_.rows();
        add_keyed("sql.group", {}, key(rows), groups);
      });
    }
    const std::string key_field = chain_.new_field();
    RowResolver rows = chain_.rows();
    chain_.add("sql.attach", nodes::list(nodes::argument(key_field, key(rows).value_or(nodes::boolean(true, at_)))),
               at_);
    add_results([&](GroupResolver& groups) {
      add_keyed("sql.over", nodes::list(flag_argument("groups", at_)),
                window_.keys.empty() ? std::nullopt : std::optional(nodes::name(key_field, at_)), groups);
      chain_.flow.updates = {.key = key_field, .cause = cause};
    });
  }

  /// The updates fill a table, whose aggregates follow its rows.
  void add_table_aggregate() {
    close_relation(chain_, query_, [](const Expression&) { return true; });
    store_updates();
    add_results(
        [&](GroupResolver& groups) {
          std::vector<vpl::Argument> keys, items = groups.take_aggregates(at_);
          std::vector<vpl::Expression> parts;
          for (std::size_t k = 0; k < window_.keys.size(); ++k) {
            keys.push_back(nodes::argument(nodes::name(GroupResolver::key_field(k), at_)));
            parts.push_back(nodes::name(GroupResolver::key_field(k), at_));
          }
          Updates updates{.key = chain_.new_field(), .cause = cause};
          if (!keys.empty()) {
            updates.withdrawn = chain_.new_field();
            items.push_back(nodes::argument(
                updates.withdrawn,
                nodes::binary(vpl::BinaryOperator::equal, nodes::call("count", {}, at_), nodes::integer(0, at_), at_)));
            chain_.add("partition_by", std::move(keys), at_);
          }
          chain_.add("aggregate", std::move(items), at_);
          chain_.add("sql.attach", nodes::list(nodes::argument(updates.key, nodes::array(std::move(parts), at_))), at_);
          chain_.flow.updates = std::move(updates);
        },
        true);
  }

  void store_updates() {
    const Updates updates = chain_.flow.updates.value_or(Updates());
    std::vector<vpl::Argument> fields;
    RowResolver rows = chain_.rows();
    for (const Column& column : chain_.flow.relation.columns) {
      if (!column.is_internal) fields.push_back(nodes::argument(nodes::name(column.field_name(), at_)));
    }
    for (std::size_t k = 0; k < window_.keys.size(); ++k) {
      fields.push_back(
          nodes::argument(GroupResolver::key_field(k),
                          with_explicit_null(translate_term(*window_.keys[k], rows, chain_.diagnostics()))));
    }
    // A table ignores a key that is null or has a null part, but not one that is nested deeper.
    const auto nested = [&](vpl::Expression value) { return nodes::array(nodes::list(std::move(value)), at_); };
    fields.push_back(nodes::argument("#row", nested(nested(nodes::name(updates.key, at_)))));
    if (!updates.withdrawn.empty()) fields.push_back(nodes::argument(nodes::name(updates.withdrawn, at_)));
    chain_.start_stream();
    chain_.stream().is_table = true;
    chain_.add("select", std::move(fields), at_);
    chain_.add("key", nodes::list(nodes::argument(nodes::name("#row", at_))), at_);
    if (!updates.withdrawn.empty())
      chain_.add("delete_when", nodes::list(nodes::argument(nodes::name(updates.withdrawn, at_))), at_);
    chain_.flow.updates.reset();
    chain_.start_stream();
  }

  /// None without keys.
  [[nodiscard]] std::optional<vpl::Expression> key(Resolver& rows) const {
    std::vector<Expression> parts;
    parts.reserve(window_.keys.size());
    for (const Expression* each : window_.keys) parts.push_back(*each);
    return parts.empty() ? std::nullopt : std::optional(key_value(parts, rows, chain_.diagnostics(), at_));
  }

  void add_keyed(std::string op, std::vector<vpl::Argument> arguments, std::optional<vpl::Expression> by,
                 GroupResolver& groups) {
    if (by) arguments.push_back(nodes::argument("by", std::move(*by)));
    std::ranges::move(groups.take_aggregates(at_), std::back_inserter(arguments));
    chain_.add(std::move(op), std::move(arguments), at_);
  }

  static constexpr const char* cause = "an aggregation without a window";

  Chain& chain_;
  const Query &query_, &results_;
  WindowClause window_;
  SourceSpan at_;
};

}  // namespace

bool add_groups(Chain& chain, const Query& query, const Query& results) {
  std::optional<WindowClause> window = bind_window(query, chain.rows(), chain.diagnostics());
  if (!window) return false;
  for (const NamedExpression& item : results.items) {
    if (item.value.kind == Expression::Kind::star)
      return chain.scope().fail(code::invalid, item.value.at, "`*` cannot be selected with GROUP BY",
                                "list the keys and aggregates");
  }
  return GroupTranslation(chain, query, results, std::move(*window)).run();
}

bool add_window_columns(Chain& chain, const WindowFunction& function) {
  const SourceSpan at = function.call.at;
  if (function.call.text == "SESSION") {
    return chain.scope().fail(code::unsupported, at,
                              "SESSION without GROUP BY window_start, window_end is not supported",
                              "aggregate the sessions in a subquery, grouped by these columns");
  }
  std::optional<WindowClause> window = bind_table_function(function.call, chain.diagnostics());
  const std::optional<std::int64_t> shift = window ? chain.use_time(function.call.operands.front()) : std::nullopt;
  if (!window || !shift) return false;
  window->shift = *shift;
  const std::string start = chain.new_field(), end = chain.new_field(), last = chain.new_field();
  std::vector<vpl::Argument> arguments = nodes::list(
      duration_argument("size", window->size, at), duration_argument("step", window->slide, at),
      duration_argument("offset", window->offset, at), nodes::argument("shift", nodes::integer(*shift, at)));
  for (const std::string& field : {start, end, last})
    arguments.push_back(nodes::argument("as", nodes::text(field, at)));
  if (window->is_cumulative()) arguments.push_back(flag_argument("cumulative", at));
  chain.add("sql.windows", std::move(arguments), at);
  std::vector<Column>& columns = chain.flow.relation.columns;
  const auto add = [&](WindowBound bound, const std::string& name, const std::string& field) {
    std::erase_if(columns, [&](const Column& each) { return ascii_upper(each.name) == ascii_upper(name); });
    Column& column = columns.emplace_back(window->column(bound));
    column.name = name;
    column.field = field;
  };
  add(WindowBound::start, "window_start", start);
  add(WindowBound::end, "window_end", end);
  add(WindowBound::time, "window_time", last);
  return true;
}

}  // namespace varpulis::sql
