// ROW_NUMBER with a limit: deduplication, and the top N of a window or of all rows.
#include "sql/clauses.h"
#include "sql/select_list.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

class RankTranslation {
 public:
  RankTranslation(Chain& chain, const Over& over, std::int64_t limit)
      : chain_(chain), over_(over), limit_(limit), at_(over.at), field_(chain.new_field()) {}

  std::optional<Expression> run() {
    chain_.settle("ROW_NUMBER", at_);
    if (!add_operators() || !chain_.scope().is_valid()) return std::nullopt;
    Expression column = chain_.add_internal_column(field_, Type::number, at_);
    chain_.flow.relation.columns.back().rank_max = limit_;
    return column;
  }

 private:
  bool add_operators() {
    std::vector<const Expression*> keys;
    keys.reserve(over_.partition_by.size());
    for (const Expression& key : over_.partition_by) keys.push_back(&key);
    const Expression* const bound = over_.order_by.empty() ? nullptr : chain_.window_key(keys);
    if (bound != nullptr) return rank_in_windows(*bound);
    const bool is_by_time = over_.order_by.size() == 1 && chain_.is_time_attribute(over_.order_by[0].value);
    if (over_.order_by.empty() || (is_by_time && !over_.order_by[0].is_descending)) return keep_first();
    return rank_all_rows(is_by_time);
  }

  bool rank_in_windows(const Expression& bound) {
    std::optional<vpl::Call> window = chain_.window_of(bound);
    if (!window) return false;
    // A window keeps only the best rows if it can read their keys as fields.
    std::vector<vpl::Argument> top = nodes::list(nodes::argument(nodes::integer(limit_, at_)));
    for (const SortKey& key : over_.order_by) {
      if (key.has_nulls_first)
        top.push_back(sort_field({.value = operation_of("IS NULL", {key.value}), .is_descending = true}));
      top.push_back(sort_field(key));
    }
    const std::optional<WindowRole> role = chain_.rows().lineage(bound).window;
    std::vector<Expression> keys = over_.partition_by;
    std::erase_if(keys, [&](const Expression& key) {
      const std::optional<WindowRole> other = chain_.rows().lineage(key).window;
      return role && other && other->window == role->window && role->is_exact && other->is_exact;
    });
    if (!keys.empty()) chain_.add("partition_by", nodes::list(nodes::argument(key_of(keys))), at_);
    chain_.add(std::move(*window));
    chain_.add("top", std::move(top), at_);
    chain_.add("sql.number", nodes::list(name_argument()), at_);
    chain_.start_stream();  // the lists and the key of the window end here
    return true;
  }

  vpl::Argument sort_field(const SortKey& key) {
    RowResolver rows = chain_.rows();
    const std::string field = chain_.new_field();
    chain_.add("sql.sort_keys", nodes::list(nodes::argument(field, sort_value(key.value, rows, chain_.diagnostics()))),
               at_);
    vpl::Argument argument = nodes::argument("by", nodes::name(field, at_));
    if (key.is_descending) argument.order = vpl::SortOrder::descending;
    return argument;
  }

  /// The first rows in time are final as soon as they pass.
  bool keep_first() {
    const bool is_by_time = !over_.order_by.empty();
    if (is_by_time && !chain_.order_by_time(over_.order_by[0].value)) return false;
    if (limit_ == 1) {
      chain_.add("distinct", nodes::list(nodes::argument(key_of(over_.partition_by))), at_);
      chain_.add("sql.attach", nodes::list(nodes::argument(field_, nodes::integer(1, at_))), at_);
      return true;
    }
    std::vector<vpl::Argument> arguments = nodes::list(nodes::argument("by", key_of(over_.partition_by)),
                                                       nodes::argument(field_, nodes::call("count", {}, at_)));
    if (is_by_time) arguments.push_back(flag_argument("in_time_order", at_));
    chain_.add("sql.over", std::move(arguments), at_);
    chain_.filter(
        nodes::binary(vpl::BinaryOperator::less_equal, nodes::name(field_, at_), nodes::integer(limit_, at_), at_));
    return true;
  }

  /// Of rows with equal times, the one that arrives last is the latest.
  bool rank_all_rows(bool is_by_time) {
    if (is_by_time && !chain_.use_time(over_.order_by[0].value)) return false;
    const bool emits_updates = !chain_.input_ends() && !chain_.stream().needs_finite_input;
    RowResolver rows = chain_.rows();
    std::vector<vpl::Argument> arguments = sort_arguments(over_.order_by, rows, chain_.diagnostics());
    if (is_by_time)
      arguments[0].value =
          nodes::boxed(translate_term(over_.order_by[0].value, rows, chain_.diagnostics(), Type::timestamp).value);
    arguments.push_back(nodes::argument("by", key_of(over_.partition_by)));
    arguments.push_back(nodes::argument("limit", nodes::integer(limit_, at_)));
    arguments.push_back(name_argument());
    if (is_by_time) arguments.push_back(flag_argument("latest", at_));
    if (emits_updates) arguments.push_back(flag_argument("updates", at_));
    chain_.add("sql.rank", std::move(arguments), at_);
    chain_.forget_times();
    if (!emits_updates) return true;
    vpl::Expression key = key_of(over_.partition_by);
    if (limit_ > 1) key = nodes::array(nodes::list(std::move(key), nodes::name(field_, at_)), at_);
    const std::string key_field = chain_.new_field();
    chain_.add("sql.attach", nodes::list(nodes::argument(key_field, std::move(key))), at_);
    chain_.flow.updates = {.key = key_field, .cause = "ROW_NUMBER"};
    return true;
  }

  [[nodiscard]] vpl::Expression key_of(std::span<const Expression> parts) const {
    RowResolver rows = chain_.rows();
    return key_value(parts, rows, chain_.diagnostics(), at_);
  }

  [[nodiscard]] vpl::Argument name_argument() const { return nodes::argument("as", nodes::text(field_, at_)); }

  Chain& chain_;
  const Over& over_;
  std::int64_t limit_;
  SourceSpan at_;
  std::string field_;  // of the rank
};

}  // namespace

std::optional<Expression> add_limited_rank(Chain& chain, const Over& over, std::int64_t limit) {
  return RankTranslation(chain, over, limit).run();
}

}  // namespace varpulis::sql
