// Calls with OVER: aggregates, LAG and ROW_NUMBER. Calls with the same partitions, order and frame share an operator.
#include <charconv>
#include <map>

#include "sql/clauses.h"
#include "sql/codes.h"
#include "sql/select_list.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

constexpr std::int64_t frame_rows_max = 1'000'000'000;

std::optional<std::int64_t> count_in(const Expression& literal) {
  std::int64_t count = 0;
  const char* const end = literal.text.data() + literal.text.size();
  const std::from_chars_result read = std::from_chars(literal.text.data(), end, count);
  const bool is_count = literal.kind == Expression::Kind::number && read.ec == std::errc() && read.ptr == end;
  return is_count && count <= frame_rows_max ? std::optional(count) : std::nullopt;
}

/// A condition that accepts no value above `max`.
struct UpperBound {
  const Expression* value = nullptr;
  std::int64_t max = 0;
  bool accepts_all_ranks = false;  // from 1 to `max`
};

std::optional<UpperBound> upper_bound_in(const Expression& condition) {
  if (condition.kind != Expression::Kind::operation || condition.operands.size() < 2) return std::nullopt;
  const bool is_mirrored = condition.operands.size() == 2 && count_in(condition.operands[0]);
  const Expression& value = condition.operands[is_mirrored ? 1 : 0];
  const std::optional<std::int64_t> count = count_in(is_mirrored ? condition.operands[0] : condition.operands.back());
  if (!count) return std::nullopt;
  if (condition.text == (is_mirrored ? ">=" : "<=")) return UpperBound{&value, *count, true};
  if (condition.text == (is_mirrored ? ">" : "<")) return UpperBound{&value, *count - 1, true};
  if (condition.text == "=") return UpperBound{&value, *count, *count == 1};
  if (condition.text == "BETWEEN") return UpperBound{&value, *count, count_in(condition.operands[1]).value_or(2) <= 1};
  return std::nullopt;
}

class OverTranslation {
 public:
  OverTranslation(Chain& chain, Query& results) : chain_(chain), results_(results) {}

  bool run(std::span<const ColumnLimit> limits) {
    results_.order_by = expanded_sort_keys(results_, chain_.flow, chain_.rows(), chain_.diagnostics());
    if (results_.qualify)
      results_.qualify =
          with_aliases_expanded(*results_.qualify, results_, chain_.flow, chain_.rows(), chain_.diagnostics());
    find_limited_rank(limits);
    for_each_root([this](Expression& root) { collect(root); });
    if (!chain_.scope().is_valid() || !std::ranges::all_of(frames_, [this](Frame& each) { return add_frame(each); }))
      return false;
    if (rank_) {
      const std::optional<Expression> column = add_limited_rank(chain_, *rank_->over, rank_limit_);
      if (!column) return false;
      values_[canonical_text(*rank_)] = *column;
    }
    for_each_root([this](Expression& root) { replace_calls(root); });
    chain_.filter(without_applied_limits(chain_, std::exchange(results_.qualify, std::nullopt)));
    return true;
  }

 private:
  struct Frame {
    Over over;
    std::vector<Expression> calls = {};
  };

  template <typename Visit>
  void for_each_root(Visit visit) {
    for (NamedExpression& item : results_.items) visit(item.value);
    for (SortKey& key : results_.order_by) visit(key.value);
    if (results_.qualify) visit(*results_.qualify);
  }

  /// Rows above the limit of one ROW_NUMBER need not be stored, once the other calls have seen them.
  void find_limited_rank(std::span<const ColumnLimit> limits) {
    const auto consider = [&](const Expression& call, std::int64_t max) {
      if (rank_ || !call.over || call.text != "ROW_NUMBER" || !call.operands.empty() || max < 1 ||
          max > stored_ranks_max)
        return;
      rank_ = call;
      rank_limit_ = max;
    };
    for (const Expression& condition : conjuncts_of(results_.qualify)) {
      if (const std::optional<UpperBound> bound = upper_bound_in(condition)) consider(*bound->value, bound->max);
    }
    for (const ColumnLimit& limit : results_.limit ? std::span<const ColumnLimit>() : limits) {
      for (const NamedExpression& item : results_.items) {
        if (limit.column.refers_to(item.name.text)) consider(item.value, limit.max);
      }
    }
  }

  void collect(const Expression& root) {
    walk(root, [&](const Expression& call) {
      if (!call.over) return true;
      const std::string text = canonical_text(call);
      if ((rank_ && text == canonical_text(*rank_)) || !values_.try_emplace(text).second) return false;
      if (const std::optional<Over> over = frame_of(call)) {
        const auto is_equal = [&](const Frame& each) { return window_text(each.over) == window_text(*over); };
        const auto known = std::ranges::find_if(frames_, is_equal);
        (known != frames_.end() ? *known : frames_.emplace_back(Frame{*over})).calls.push_back(call);
      }
      return false;
    });
  }

  void replace_calls(Expression& part) {
    if (part.over) part = values_[canonical_text(part)];
    for (Expression& operand : part.operands) replace_calls(operand);
  }

  /// The rows that the call reads. None after an error.
  std::optional<Over> frame_of(const Expression& call) {
    Over over = *call.over;
    if (call.text == "ROW_NUMBER" || call.text == "LAG") {
      over.counts_rows = true;
      over.reaches_end = false;
      over.preceding.reset();
      if (call.text == "LAG") over.preceding = call.operands.size() > 1 ? call.operands[1] : number_literal(1, call.at);
      if (call.text == "LAG" ? call.operands.empty() || call.operands.size() > 3 : !call.operands.empty())
        return fail(code::invalid, call.at, fmt::format("wrong number of arguments for {}", call.text),
                    "write ROW_NUMBER() or LAG(value [, offset [, default]])");
    } else if (!is_aggregate(call)) {
      return fail(code::unsupported, call.at, fmt::format("{} with OVER is not supported", call.text),
                  call.text == "LEAD" ? "use LAG from the later row, or NEXT in MATCH_RECOGNIZE"
                                      : "use ROW_NUMBER, LAG or an aggregate");
    }
    if (!over.preceding) return over;
    const Expression& length = *over.preceding;
    if (over.counts_rows && !count_in(length))
      return fail(code::invalid, length.at, fmt::format("`{}` is not a number of rows", canonical_text(length)),
                  fmt::format("write an integer literal from 0 to {}", frame_rows_max));
    if (!over.counts_rows && (length.kind != Expression::Kind::interval || length.text == "MONTH" || length.amount < 0))
      return fail(code::unsupported, length.at,
                  fmt::format("RANGE {} PRECEDING is not supported", canonical_text(length)),
                  "write an interval of fixed length, as in RANGE INTERVAL '1' MINUTE PRECEDING, or use ROWS");
    return over;
  }

  bool add_frame(Frame& frame) {
    const Over& over = frame.over;
    chain_.settle("OVER", over.at);
    std::vector<vpl::Argument> arguments;
    if (!order_rows(frame, arguments)) return false;
    RowResolver rows = chain_.rows();
    if (!over.partition_by.empty())
      arguments.push_back(nodes::argument("by", key_value(over.partition_by, rows, chain_.diagnostics(), over.at)));
    if (over.preceding && over.counts_rows)
      arguments.push_back(nodes::argument("rows", nodes::integer(count_in(*over.preceding).value_or(0), over.at)));
    else if (over.preceding) arguments.push_back(duration_argument("range", over.preceding->amount, over.at));
    for (const Expression& call : frame.calls) values_[canonical_text(call)] = add_call(call, over, arguments);
    chain_.add("sql.over", std::move(arguments), over.at);
    return chain_.scope().is_valid();
  }

  /// One ascending key is the event time, as in MATCH_RECOGNIZE. Any other order needs a sort of the whole input.
  bool order_rows(const Frame& frame, std::vector<vpl::Argument>& arguments) {
    const Over& over = frame.over;
    const SourceSpan at = over.at;
    const bool is_range = over.preceding && !over.counts_rows;
    if (over.order_by.empty() && over.counts_rows && !over.reaches_end) return true;  // in arrival order
    if (over.order_by.size() == 1 && !over.order_by[0].is_descending && !over.reaches_end &&
        (is_range || is_time_order(frame))) {
      if (!chain_.order_by_time(over.order_by[0].value)) return false;
      arguments.push_back(flag_argument("in_time_order", at));
      if (over.counts_rows) return true;
      chain_.add("sql.reorder", nodes::list(flag_argument("peers", at)), at);
      arguments.push_back(flag_argument("sorted", at));
      arguments.push_back(nodes::argument("peers", nodes::call("event_time", {}, at)));
      return true;
    }
    if (is_range) {
      return chain_.scope().fail(code::unsupported, at, "a RANGE frame with this ORDER BY is not supported",
                                 "order by the time column alone, ascending");
    }
    RowResolver rows = chain_.rows();
    chain_.require_finite_input(
        {"OVER without the order of event time", "order by the time column alone, ascending", at});
    chain_.add("sql.sort", sort_arguments(over.order_by, rows, chain_.diagnostics()), at);
    arguments.push_back(flag_argument("sorted", at));
    std::vector<Expression> keys;
    for (const SortKey& key : over.reaches_end ? std::vector<SortKey>() : over.order_by) keys.push_back(key.value);
    if (!over.counts_rows || over.reaches_end)
      arguments.push_back(nodes::argument("peers", key_value(keys, rows, chain_.diagnostics(), at)));
    chain_.forget_times();
    return true;
  }

  /// Rows are often numbered by a value such as a price, and a declared type shows that a column is no time.
  [[nodiscard]] bool is_time_order(const Frame& frame) const {
    const Expression& key = frame.over.order_by[0].value;
    if (chain_.is_time_attribute(key)) return true;
    const Type type = chain_.rows().lineage(key).type;
    const bool only_numbers =
        std::ranges::all_of(frame.calls, [](const Expression& call) { return call.text == "ROW_NUMBER"; });
    const bool may_be_value = only_numbers || type.kind == Type::Kind::number || type.kind == Type::Kind::string;
    return chain_.can_use_time(key) && (!chain_.input_ends() || !may_be_value);
  }

  /// Appends the aggregates of the call, and returns its value.
  Expression add_call(const Expression& call, const Over& over, std::vector<vpl::Argument>& to) {
    const SourceSpan at = call.at;
    const auto add = [&](Term term) {
      const std::string field = chain_.new_field();
      to.push_back(nodes::argument(field, std::move(term.value)));
      return chain_.add_internal_column(field, term.type, at);
    };
    const auto count = [&] { return add({nodes::call("count", {}, at), Type::number}); };
    if (call.text == "ROW_NUMBER") return count();
    RowResolver rows = chain_.rows();
    const bool keeps_nulls =
        is_among(call.text, {"FIRST_VALUE", "LAST_VALUE"}) && !call.over->ignores_nulls && call.operands.size() == 1;
    if (call.text != "LAG" && !keeps_nulls) {
      Expression aggregate = call;
      aggregate.over = nullptr;
      return add(translate_aggregate(aggregate, rows, chain_.diagnostics()));
    }
    Term value = translate_term(call.operands[0], rows, chain_.diagnostics());
    const Type type = value.type;
    std::vector<vpl::Expression> operands = nodes::list(with_explicit_null(std::move(value)));
    const std::int64_t offset = call.text == "LAG" && over.preceding ? count_in(*over.preceding).value_or(0) : 0;
    if (offset > 0) operands.push_back(nodes::integer(offset, at));
    const char* const function = offset > 0 ? "lag" : call.text == "FIRST_VALUE" ? "first" : "last";
    Expression picked = add({nodes::call(function, std::move(operands), at), type});
    if (call.operands.size() < 3) return picked;
    return operation_of(
        "CASE", {operation_of(">", {count(), number_literal(offset, at)}), std::move(picked), call.operands[2]});
  }

  std::nullopt_t fail(const char* error_code, SourceSpan at, std::string message, std::string_view help) {
    chain_.scope().fail(error_code, at, std::move(message), help);
    return std::nullopt;
  }

  Chain& chain_;
  Query& results_;
  std::vector<Frame> frames_;
  std::map<std::string, Expression> values_;  // by the canonical text of each call
  std::optional<Expression> rank_;
  std::int64_t rank_limit_ = 0;
};

}  // namespace

std::vector<ColumnLimit> column_limits(const std::optional<Expression>& condition) {
  std::vector<ColumnLimit> limits;
  for (const Expression& part : conjuncts_of(condition)) {
    const std::optional<UpperBound> bound = upper_bound_in(part);
    if (bound && bound->value->kind == Expression::Kind::column)
      limits.push_back({bound->value->path.back(), bound->max});
  }
  return limits;
}

std::optional<Expression> without_applied_limits(const Chain& chain, const std::optional<Expression>& condition) {
  std::vector<Expression> parts = conjuncts_of(condition);
  const auto is_applied = [&](const Expression& part) {
    const std::optional<UpperBound> bound = upper_bound_in(part);
    const std::optional<std::int64_t> max = bound ? chain.rows().lineage(*bound->value).rank_max : std::nullopt;
    return bound && max && bound->accepts_all_ranks && *max <= bound->max;
  };
  return std::erase_if(parts, is_applied) == 0 ? condition : conjunction_of(std::move(parts));
}

bool has_window_functions(const Query& query) {
  return query.qualify || std::ranges::any_of(query.items, first_over, &NamedExpression::value) ||
         std::ranges::any_of(query.order_by, first_over, &SortKey::value);
}

bool add_window_functions(Chain& chain, Query& results, std::span<const ColumnLimit> limits) {
  return OverTranslation(chain, results).run(limits);
}

}  // namespace varpulis::sql
