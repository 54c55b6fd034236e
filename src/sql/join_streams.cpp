// Joins of two streams, as `join` with `pairs: all`.
#include <set>

#include "sql/codes.h"
#include "sql/join_condition.h"
#include "sql/joins.h"
#include "sql/select_list.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

constexpr std::int64_t without_limit = INT64_MAX;

class StreamJoin {
 public:
  StreamJoin(Chain& left, Chain right, JoinStep step)
      : left_(left), right_(std::move(right)), step_(std::move(step)), join_(step_.join), at_(join_.at) {}

  bool run(bool looks_back) {
    left_.settle("a join", at_);
    right_.settle("a join", at_);
    divide_conditions();
    if (looks_back) after_ = 0;
    if (condition_.bounds && !use_bounds(*condition_.bounds)) return false;
    if (join_.kind != Join::Kind::inner && !condition_.of_both.empty()) return reject_outer_condition();
    if (condition_.keys.empty()) condition_.keys.push_back({number_literal(1, at_), number_literal(1, at_)});
    select_side(left_, condition_.of_left, &JoinCondition::Key::left, join_.preserves_left());
    select_side(right_, condition_.of_right, &JoinCondition::Key::right, join_.preserves_right());
    if (!left_.scope().is_valid()) return false;
    start_join();
    left_.filter(conjunction_of(std::move(condition_.of_both)));
    return left_.scope().is_valid();
  }

 private:
  void divide_conditions() {
    const JoinAnalysis analysis(
        left_, [this](const Expression& column) { return right_.rows().known_column(column) != nullptr; });
    if (step_.filters != nullptr) {
      std::erase_if(*step_.filters, [&](const Expression& filter) {
        const bool is_known = analysis.sides_of(filter) != JoinSides::unknown;
        if (is_known) step_.conditions.push_back(filter);
        return is_known;
      });
    }
    condition_ = analysis.divide(std::move(step_.conditions), &right_);
  }

  /// `join` needs bounds that include 0. An inner join widens them and filters; an outer join delays one side.
  bool use_bounds(JoinCondition::TimeBounds& bounds) {
    left_.stay_in_window(bounds.left);
    right_.stay_in_window(bounds.right);
    const std::optional<std::int64_t> left_shift = left_.use_time(bounds.left),
                                      right_shift = right_.use_time(bounds.right);
    if (!left_shift || !right_shift) return false;
    std::int64_t low = bounds.low + *right_shift - *left_shift, high = bounds.high + *right_shift - *left_shift;
    const std::int64_t gap = low > 0 ? low : std::min<std::int64_t>(high, 0);
    if (gap != 0 && join_.kind == Join::Kind::inner) {
      std::ranges::move(bounds.conditions, std::back_inserter(condition_.of_both));
    } else if (gap != 0) {
      (gap > 0 ? left_ : right_).delay_by(std::abs(gap), at_);
      low -= gap;
      high -= gap;
    }
    before_ = std::max<std::int64_t>(-low, 0);
    after_ = std::max<std::int64_t>(high, 0);
    return true;
  }

  bool reject_outer_condition() {
    const Expression& condition = condition_.of_both.front();
    Flow both = left_.flow;
    add_joined_columns(both, right_.flow.relation.columns, step_);
    RowResolver rows(both, left_.diagnostics());
    (void)translate_term(condition, rows, left_.diagnostics());  // reports unknown columns
    return left_.scope().is_valid() &&
           left_.scope().fail(code::unsupported, condition.at, "this condition is not supported in an outer join",
                              "compare the two sides only by equal keys and by bounds on their time columns, such as "
                              "`b.ts BETWEEN a.ts AND a.ts + INTERVAL '1' HOUR`");
  }

  [[nodiscard]] std::string key_field(const Chain& side, std::size_t key) const {
    return fmt::format("{} key {}", &side == &left_ ? "left" : "right", key + 1);
  }

  /// In VPL, null joins with null. Rows that cannot match are dropped or, on a preserved side, get a key of their own.
  void select_side(Chain& side, std::vector<Expression> conditions, Expression JoinCondition::Key::* key_of,
                   bool is_preserved) {
    std::vector<Expression> keys;
    keys.reserve(condition_.keys.size());
    for (const JoinCondition::Key& key : condition_.keys) keys.push_back(key.*key_of);
    const std::optional<Expression> own = conjunction_of(std::move(conditions));
    if (!is_preserved) side.filter(own);
    else if (own) keys[0] = operation_of("CASE", {*own, keys[0], {.at = at_}});
    std::vector<vpl::Argument> fields;
    RowResolver rows = side.rows();
    for (std::size_t k = 0; k < keys.size(); ++k) {
      vpl::Expression value = with_explicit_null(translate_term(keys[k], rows, side.diagnostics()));
      if (is_preserved && &side == &right_ && join_.preserves_left())
        value = nodes::call("sql.coalesce",
                            nodes::list(std::move(value), nodes::array(nodes::list(nodes::null(at_)), at_)), at_);
      fields.push_back(nodes::argument(key_field(side, k), std::move(value)));
    }
    std::vector<Column>& columns = side.flow.relation.columns;
    std::erase_if(columns, [](const Column& each) { return each.is_internal && each.table.text.empty(); });
    for (Column& column : columns) {
      if (column.table.text.empty()) column.table = side.flow.alias;
      std::string field = unused_field(column);
      fields.push_back(nodes::argument(field, with_explicit_null({nodes::name(column.field_name(), at_)})));
      column.field = std::move(field);
    }
    side.add("select", std::move(fields), at_);
    for (std::size_t k = 0; k < keys.size() && !is_preserved; ++k) {
      side.filter(vpl::Expression{vpl::IsNull{nodes::boxed(nodes::name(key_field(side, k), at_)), true}, at_});
    }
  }

  /// The fields of both sides share one row.
  std::string unused_field(const Column& column) {
    std::string field = fmt::format("{}_{}", column.table.text, column.name);
    while (!fields_.insert(field).second) field += '_';
    return field;
  }

  void start_join() {
    static constexpr std::array<const char*, 4> keywords{"join", "left_join", "right_join", "full_join"};
    const std::array names{left_.stream().name.text, right_.stream().name.text};
    vpl::CompositeSource source{.kind = {keywords[static_cast<std::size_t>(join_.kind)], at_}, .items = {}};
    for (const std::string& name : names) source.items.push_back({.type = {name, at_}, .at = at_});
    keep_times(left_, after_, join_.preserves_right());
    keep_times(right_, before_, join_.preserves_left());
    Flow flow = left_.flow;
    flow.out_of_order = condition_.bounds ? std::max(flow.out_of_order, right_.flow.out_of_order) : std::nullopt;
    flow.needs_qualifiers = flow.needs_qualifiers || right_.flow.needs_qualifiers;
    add_joined_columns(flow, std::move(right_.flow.relation.columns), step_);
    vpl::Call on = on_call(names);
    left_ = Chain(left_.scope(), std::move(flow), {.node = std::move(source), .at = at_});
    left_.add(std::move(on));
    if (before_ == without_limit && after_ == without_limit)
      left_.add("window", nodes::list(nodes::argument(nodes::duration(without_limit, at_))), at_);
    left_.use_watermark(at_);
    if (join_.kind != Join::Kind::inner && (join_.preserves_right() ? before_ : after_) == without_limit) {
      left_.require_finite_input({"an outer join without time bounds",
                                  "bound the times, as in `b.ts BETWEEN a.ts AND a.ts + INTERVAL '1' HOUR`", at_});
    }
  }

  /// A result has the later timestamp of its two rows, which is at most `lag` after that of this side.
  static void keep_times(Chain& side, std::int64_t lag, bool may_be_absent) {
    if (may_be_absent || lag == without_limit) side.forget_times();
    else shift_times(side.flow.relation, lag);
    side.leave_tables();
    side.flow.time_column.reset();
    for (Column& column : side.flow.relation.columns) {
      if (may_be_absent) column.rank_max.reset();
      if (lag != 0) column.window.reset();
    }
  }

  [[nodiscard]] vpl::Call on_call(const std::array<std::string, 2>& names) const {
    const auto key_of = [&](std::size_t side, std::size_t key) {
      return vpl::Expression{vpl::Member{.object = nodes::boxed(nodes::name(names[side], at_)),
                                         .name = {key_field(side == 0 ? left_ : right_, key), at_}},
                             at_};
    };
    const auto equality = [&](std::size_t key) {
      return nodes::binary(vpl::BinaryOperator::equal, key_of(0, key), key_of(1, key), at_);
    };
    vpl::Expression equalities = equality(0);
    for (std::size_t k = 1; k < condition_.keys.size(); ++k)
      equalities = nodes::binary(vpl::BinaryOperator::logical_and, std::move(equalities), equality(k), at_);
    std::vector<vpl::Argument> arguments =
        nodes::list(nodes::argument(std::move(equalities)), nodes::argument("pairs", nodes::name("all", at_)));
    if (join_.kind != Join::Kind::inner)
      arguments.push_back(nodes::argument("unmatched", nodes::name("at_expiry", at_)));
    if (before_ != without_limit || after_ != without_limit) {
      arguments.push_back(duration_argument("before", before_, at_));
      arguments.push_back(duration_argument("after", after_, at_));
    }
    return nodes::operator_call("on", std::move(arguments), at_);
  }

  Chain& left_;
  Chain right_;
  JoinStep step_;
  const Join& join_;
  SourceSpan at_;
  JoinCondition condition_;
  std::int64_t before_ = without_limit, after_ = without_limit;  // ns by which the right row may differ from the left
  std::set<std::string> fields_;
};

}  // namespace

bool join_streams(Chain& left, Chain right, JoinStep step, bool looks_back) {
  return StreamJoin(left, std::move(right), std::move(step)).run(looks_back);
}

void add_joined_columns(Flow& flow, std::vector<Column> columns, const JoinStep& step) {
  for (Column& column : columns) {
    column.table = step.alias;
    column.is_internal =
        is_row_time(column) || std::ranges::any_of(step.join.using_columns,
                                                   [&](const Identifier& name) { return name.refers_to(column.name); });
    flow.relation.columns.push_back(std::move(column));
  }
  flow.joined_tables.push_back(step.alias);
  flow.relation.needs_projection = true;
}

}  // namespace varpulis::sql
