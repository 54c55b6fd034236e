// .aggregate(alias: f(x), ...) over current lists: one event per list, or one per key in it. The list is what one event, one `.process`
// call or one window has produced so far, so the operator keeps nothing between events. Aggregation directly behind a window is
// ops/aggregated_window.h.
#include "ops/rows/evaluate.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/misnamed_field.h"
#include "ops/rows/passed_over.h"
#include "ops/windows/aggregate_plan.h"

namespace varpulis::ops {

using namespace catalog;

namespace {

class Aggregate final : public Operator {
 public:
  Aggregate(std::shared_ptr<const AggregatePlan> plan, RootNumbers roots) : plan_(std::move(plan)), roots_(roots), events_(plan_) {
    for (const BoundAggregate& call : plan_->calls) accumulators_.push_back(call.descriptor->make(call.constants));
  }

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    const Arguments arguments = plan_->is_digested ? Arguments() : evaluate_arguments(rows, context);
    const Groups groups = plan_->partition ? groups_by_key(rows, context) : groups_by_list(rows);
    std::vector<std::uint8_t> flags(groups.size(), 0);
    std::vector<data::ColumnPtr> results;
    results.reserve(plan_->calls.size());
    for (std::size_t k = 0; k < plan_->calls.size(); ++k)
      results.push_back(plan_->is_digested ? digested(k, rows, groups)
                                           : computed(k, arguments[k], rows, groups, flags, context));
    auto keys = std::make_shared<data::Keys>();
    keys->first_position = rows.keys->first_position;
    for (std::size_t g = 0; g < groups.size(); ++g) add_summary_key(*keys, rows, groups.members(g), roots_, flags[g]);
    out.emit(events_.make(std::move(results), std::move(keys), groups.key, span_of(rows, groups), context));
  }

  [[nodiscard]] StateUsage usage() const override { return {.keys = 0, .rows = 0, .bytes = sizeof(roots_)}; }
  void save(state::SnapshotWriter& to) const override { roots_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return roots_.load(from); }

 private:
  /// Rows that become one event: `order` holds them group by group, each in the order of arrival.
  struct Groups {
    std::vector<std::uint32_t> order;
    std::vector<std::uint32_t> begin;  // of each group in `order`
    data::ColumnPtr key;               // of each group; null without partition
    [[nodiscard]] std::size_t size() const { return begin.size(); }
    [[nodiscard]] std::span<const std::uint32_t> members(std::size_t group) const {
      const std::size_t end = group + 1 < begin.size() ? begin[group + 1] : order.size();
      return {order.data() + begin[group], end - begin[group]};
    }
  };

  using Arguments = std::vector<std::vector<data::ColumnPtr>>;  // by call

  [[nodiscard]] Arguments evaluate_arguments(const data::Rows& rows, OperatorContext& context) const {
    Arguments arguments(plan_->calls.size());
    for (std::size_t k = 0; k < plan_->calls.size(); ++k) {
      for (const ExpressionPtr& argument : plan_->calls[k].arguments) {
        arguments[k].push_back(argument ? evaluate_optional(*argument, rows, context) : nullptr);
      }
    }
    report_skipped_of(arguments, rows, context);
    for (std::size_t k = 0; k < arguments.size(); ++k) {
      if (!arguments[k].empty() && arguments[k][0])
        report_counted_null(plan_->calls[k], *arguments[k][0], rows, context.effects);
    }
    return arguments;
  }

  /// The results of call k, by group.
  data::ColumnPtr computed(std::size_t k, const std::vector<data::ColumnPtr>& arguments, const data::Rows& rows,
                           const Groups& groups, std::vector<std::uint8_t>& flags, OperatorContext& context) {
    data::ColumnBuilder result;
    for (std::size_t g = 0; g < groups.size(); ++g) {
      result.value(g, accumulate(k, arguments, groups.members(g)));
      if (const std::uint64_t others = accumulators_[k]->of_other_kind(); others > 0) {
        context.effects.count(Counter::type_error, others);
        warn_of_kinds(plan_->calls[k].arguments[0]->text(), rows, groups.members(g).front(), context.effects);
      }
      const std::uint64_t left_out = accumulators_[k]->left_out();
      if (left_out == 0) continue;
      flags[g] |= data::Keys::truncated;
      report_left_out(*plan_, k, left_out, rows, groups.members(g).front(), context);
    }
    return result.finish(groups.size());
  }

  /// The same where the window has computed them.
  static data::ColumnPtr digested(std::size_t k, const data::Rows& rows, const Groups& groups) {
    const data::Column* const digests = rows.batch->find(digest_column);
    VARPULIS_ASSERT(digests != nullptr);
    data::ColumnBuilder result;
    for (std::size_t g = 0; g < groups.size(); ++g)
      result.value(g, digests->value(rows.row(groups.members(g).front())).as_array()[k]);
    return result.finish(groups.size());
  }

  /// Once for each argument, however many calls have it.
  void report_skipped_of(const std::vector<std::vector<data::ColumnPtr>>& arguments, const data::Rows& rows,
                         OperatorContext& context) const {
    std::vector<std::string> reported;
    for (std::size_t k = 0; k < arguments.size(); ++k) {
      if (!accumulators_[k]->takes_numbers() || arguments[k][0]->kind == data::ColumnKind::number) continue;
      std::string text = plan_->calls[k].arguments[0]->text();
      if (std::ranges::find(reported, text) != reported.end()) continue;
      bool skips_times = false;
      for (std::size_t other = k; other < arguments.size(); ++other) {
        const BoundAggregate& call = plan_->calls[other];
        skips_times |= accumulators_[other]->takes_numbers() && !takes_timestamps(call.descriptor->name) &&
                       call.arguments[0]->text() == text;
      }
      report_skipped(text, *arguments[k][0], skips_times, rows, context.effects);
      reported.push_back(std::move(text));
    }
  }

  /// Where the lists are windows: when the window of each group began and ended.
  [[nodiscard]] WindowSpan span_of(const data::Rows& rows, const Groups& groups) const {
    if (!plan_->tells_span) return {};
    std::vector<std::uint32_t> first;
    for (std::size_t g = 0; g < groups.size(); ++g) first.push_back(rows.row(groups.members(g).front()));
    return window_span_of(*rows.batch, first.data(), first.size());
  }

  static Groups groups_by_list(const data::Rows& rows) {
    Groups groups;
    for (std::uint32_t i = 0; i < rows.size(); ++i) groups.order.push_back(i);
    for_each_list(rows, [&](std::size_t begin, std::size_t) { groups.begin.push_back(static_cast<std::uint32_t>(begin)); });
    return groups;
  }

  /// The keys of each list, in order of first appearance.
  Groups groups_by_key(const data::Rows& rows, OperatorContext& context) {
    const auto counts = [this](std::size_t) { return !plan_->partition->is_counted; };
    const std::vector<data::ColumnPtr> columns{evaluate_key(*plan_->partition->key, rows, context, counts)};
    data::KeyTable keys(1);
    const data::Buffer<std::uint32_t> ids = keys.find_or_add(columns, rows.size());
    std::vector<std::uint32_t> group_of(keys.id_end(), 0);  // in the list at hand, counted from 1
    Groups groups;
    std::vector<std::uint32_t> first, members;
    for_each_list(rows, [&](std::size_t begin, std::size_t end) {
      const std::size_t earlier = groups.begin.size();
      members.clear();
      for (std::size_t i = begin; i < end; ++i) {
        if (group_of[ids[i]] == 0) {
          members.push_back(0);
          first.push_back(static_cast<std::uint32_t>(i));
          group_of[ids[i]] = static_cast<std::uint32_t>(members.size());
        }
        ++members[group_of[ids[i]] - 1];
      }
      std::uint32_t at = static_cast<std::uint32_t>(begin);
      for (const std::uint32_t count : members) {
        groups.begin.push_back(at);
        at += count;
      }
      std::vector<std::uint32_t> next(groups.begin.begin() + static_cast<std::ptrdiff_t>(earlier), groups.begin.end());
      groups.order.resize(end);
      for (std::size_t i = begin; i < end; ++i) groups.order[next[group_of[ids[i]] - 1]++] = static_cast<std::uint32_t>(i);
      for (std::size_t i = begin; i < end; ++i) group_of[ids[i]] = 0;
    });
    groups.key = gather(*columns[0], first.data(), first.size());
    return groups;
  }

  data::Value accumulate(std::size_t k, const std::vector<data::ColumnPtr>& columns, std::span<const std::uint32_t> members) {
    Accumulator& accumulator = *accumulators_[k];
    accumulator.reset();
    const std::vector<data::Value>& constants = plan_->calls[k].constants;
    std::vector<data::Value> values(arguments_given(plan_->calls[k]));
    for (const std::uint32_t i : members) {
      for (std::size_t a = 0; a < values.size(); ++a) {
        values[a] = columns[a] ? columns[a]->value(i) : a < constants.size() ? constants[a] : data::Value();
      }
      accumulator.add(values);
    }
    return accumulator.result();
  }

  std::shared_ptr<const AggregatePlan> plan_;
  RootNumbers roots_;
  AggregateEvents events_;
  std::vector<std::unique_ptr<Accumulator>> accumulators_;
};

std::string text_of(const BoundAggregate& call) {
  std::vector<std::string> arguments;
  for (std::size_t a = 0; a < call.arguments.size(); ++a) {
    if (call.arguments[a]) arguments.push_back(call.arguments[a]->text());
    else if (a < call.constants.size() && !call.constants[a].is_missing()) arguments.push_back(describe_argument({.constant = call.constants[a]}));
  }
  return fmt::format("{}({})", call.descriptor->name, fmt::join(arguments, ", "));
}

/// The expression's text with the calls in place of `#k`.
std::string text_of(const BoundExpression& expression, const std::vector<BoundAggregate>& calls) {
  std::string text;
  const std::string from = expression.text();
  for (std::size_t at = 0; at < from.size();) {
    std::size_t digits = at + 1;
    while (digits < from.size() && from[digits] >= '0' && from[digits] <= '9') ++digits;
    std::size_t k = 0;
    for (std::size_t d = at + 1; d < digits; ++d) k = k * 10 + static_cast<std::size_t>(from[d] - '0');
    if (from[at] == '#' && digits > at + 1 && k < calls.size()) {
      text += text_of(calls[k]);
      at = digits;
    } else {
      text += from[at++];
    }
  }
  return text;
}

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  return std::make_shared<AggregateSpec>(bind_aggregates(call, diagnostics), RootNumbers(call));
}

}  // namespace

std::shared_ptr<const AggregatePlan> bind_aggregates(const BoundCall& call, Diagnostics& diagnostics) {
  AggregatePlan plan;
  plan.type = std::make_shared<const std::string>(call.stream);
  for (const BoundArgument& argument : call.arguments) {
    plan.calls.insert(plan.calls.end(), argument.aggregates.begin(), argument.aggregates.end());
    plan.arguments_read_span = plan.arguments_read_span || !argument.names.empty();  // see sema/window_arguments.h
  }
  std::set<std::string_view> aliases;
  for (const BoundArgument& argument : call.arguments) {
    if (argument.name.empty()) {
      diagnostics.error("E070", argument.at, ".aggregate needs a name for this item").help = "write `name: function(field)`";
    } else if (!aliases.insert(argument.name).second) {
      diagnostics.error("E166", argument.at, fmt::format(".aggregate has two items named `{}`", argument.name)).help =
          "rename one of the items";
    } else {
      plan.items.push_back(
          {.alias = argument.name, .expression = argument.expression, .text = text_of(*argument.expression, plan.calls)});
    }
  }
  FieldUse of_items;
  for (const AggregatePlan::Item& item : plan.items) item.expression->collect_fields(of_items);
  plan.tells_span = plan.asks_for_span(of_items);
  return std::make_shared<const AggregatePlan>(std::move(plan));
}

std::unique_ptr<Operator> AggregateSpec::make() const { return std::make_unique<Aggregate>(plan_, roots_); }

OperatorSpecPtr AggregateSpec::partitioned(const PartitionKey& key) const {
  auto plan = std::make_shared<AggregatePlan>(*plan_);
  plan->partition = key;
  // Without a window, the list is the matches of one event, whose key is no part of the result.
  if (is_pattern_key(*key.key) && !key.is_counted) {
    plan->shows_text = plan->shows_key = false;
    plan->partition->is_counted = true;
  }
  return std::make_shared<AggregateSpec>(std::move(plan), roots_);
}

OperatorSpecPtr AggregateSpec::carrying(const ExpressionPtr&) const {
  auto plan = std::make_shared<AggregatePlan>(*plan_);
  plan->carries_key = true;
  return std::make_shared<AggregateSpec>(std::move(plan), roots_);
}

OperatorSpecPtr AggregateSpec::with_projection(const FieldUse& of_output) const {
  std::shared_ptr<const AggregatePlan> less = ops::with_projection(plan_, of_output);
  return less == nullptr ? nullptr : std::make_shared<AggregateSpec>(std::move(less), roots_);
}

FieldUse AggregateSpec::fields_read(FieldUse of_output) const {
  FieldUse use = OperatorSpec::fields_read(std::move(of_output));
  if (plan_->tells_span) use.fields.insert(window_span_names.begin(), window_span_names.end());
  return use;
}

OperatorDescriptor aggregate_operator() {
  return {
      .name = "aggregate",
      .topic = OperatorTopic::windows,
      .summary = "Turns the current list of events into one event of aggregates.",
      .details =
          "The result's fields are exactly the aliases, in order; an item may refer to earlier items. Without "
          "`.window`, the list holds "
          "the rows derived from one event: several after `.process`, otherwise one. An aggregate without a value is "
          "null. After "
          "`.partition_by(e)`, each key in the list produces a separate event, in order of first appearance, with the "
          "key as a string in "
          "`_partition` and, if e is a field, its value in that field. Over a table, without a window, it describes "
          "the "
          "current rows, and emits the groups whose values a change has altered.",
      .example =
          "stream Totals = Order .window(3)"
          " .aggregate(total: sum(amount), spread: max(amount) - min(amount)) .emit()",
      .example_input = R"(
          @0s Order {amount: 20}
          @1m Order {amount: 50}
          @2m Order {amount: 30}
      )",
      .traits = {.open_arguments = true,
                 .open_kind = ParameterKind::aggregate,
                 .stateful = true,
                 .before_arrow = BeforeArrow::refused},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
