// .fork(a: .op(...), b: ...): runs every branch on the same events and passes what the branches give, branch by branch within each
// current list; with .any(k), .all() or .first() directly after it only if enough branches gave something for that list.
#include <fmt/format.h>

#include "catalog/carried_key.h"
#include "catalog/deferred_arguments.h"
#include "catalog/longest_wait.h"
#include "catalog/rewrite.h"
#include "data/text.h"
#include "ops/fork_execution.h"
#include "ops/windows/aggregate_plan.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

/// The waits of one branch add up, and the fork waits as long as its slowest branch.
void add_waits(std::span<const BoundOperator> branch, OperatorFlags& fork) {
  std::uint64_t wait = 0;
  for (std::size_t op = 0; op < branch.size(); ++op) {
    const OperatorFlags own = branch[op].spec->holds_rows() ? fused_flags(branch, op) : OperatorFlags();
    wait = sum_of_waits(wait, own.longest_wait);
    fork.waits_without_limit = fork.waits_without_limit || own.waits_without_limit;
  }
  fork.longest_wait = std::max(fork.longest_wait, wait);
}

bool has_reader_of_span(const HasBranches::Branches& branches) {
  const auto reads_span = [](const BoundOperator& each) {
    const auto* const fork = dynamic_cast<const HasBranches*>(each.spec.get());
    return fork != nullptr ? has_reader_of_span(fork->branches()) : reads_window_span(each.spec->fields_read({}));
  };
  return std::ranges::any_of(branches, [&](const auto& branch) { return std::ranges::any_of(branch, reads_span); });
}

class ForkSpec final : public OperatorSpec, public HasBranches {
 public:
  explicit ForkSpec(ForkPlan plan) : plan_(std::make_shared<const ForkPlan>(std::move(plan))) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    auto plan = std::make_shared<ForkPlan>(*plan_);
    for (ForkPlan::Branch& branch : plan->branches) branch.operators = fuse(partition(std::move(branch.operators), nullptr));
    return make_fork(std::move(plan));
  }
  [[nodiscard]] Branches branches() const override {
    Branches all;
    for (const ForkPlan::Branch& branch : plan_->branches) all.push_back(branch.operators);
    return all;
  }
  [[nodiscard]] OperatorSpecPtr with_branches(Branches branches) const override {
    std::size_t next = 0;
    return changed([&](const std::vector<BoundOperator>&) { return std::move(branches[next++]); });
  }
  [[nodiscard]] OperatorSpecPtr partitioned(const PartitionKey& key) const override {
    return changed([&](std::vector<BoundOperator> operators) { return partition(std::move(operators), &key); });
  }
  /// Branches are not narrowed, but their windows have to pass on the bounds that are read.
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    if (!reads_window_span(of_output) && !has_reader_of_span(branches())) return nullptr;
    return changed([](std::vector<BoundOperator> operators) {
      FieldUse all{.everything = true};
      all.fields.insert(window_span_names.begin(), window_span_names.end());
      for (BoundOperator& each : operators) {
        if (each.name != "window" && each.name != "aggregate" && each.name != "fork") continue;
        if (OperatorSpecPtr telling = each.spec->with_projection(all)) each.spec = std::move(telling);
      }
      return operators;
    });
  }
  [[nodiscard]] OperatorSpecPtr in_event_time(const EventTimeSettings& settings) const override {
    return changed([&](std::vector<BoundOperator> operators) {
      operators = partition(std::move(operators), nullptr);
      for (BoundOperator& each : operators) {
        if (OperatorSpecPtr in_time = each.spec->in_event_time(settings)) each.spec = std::move(in_time);
      }
      return operators;
    });
  }
  [[nodiscard]] OperatorSpecPtr in_chain(const ChainPlace& place) const override {
    return changed([&](std::vector<BoundOperator> operators) {
      operators = partition(std::move(operators), nullptr);
      for (std::size_t op = 0; op < operators.size(); ++op) {
        // The operators of a branch take their rows without the time of each.
        const ChainPlace own{
            .follows_held_rows = place.follows_held_rows,
            .has_waiting_readers = place.has_waiting_readers && !fused_flags(operators, op).aggregates};
        if (OperatorSpecPtr placed = operators[op].spec->in_chain(own)) operators[op].spec = std::move(placed);
      }
      return operators;
    });
  }
  [[nodiscard]] OperatorFlags flags() const override {
    OperatorFlags all{.passes_event = false, .orders_itself = true};
    for (const ForkPlan::Branch& branch : plan_->branches) {
      bool passes_event = true;
      for (const BoundOperator& each : branch.operators) {
        const OperatorFlags own = each.spec->flags();
        passes_event = passes_event && own.passes_event;
        all.needs_time = all.needs_time || own.needs_time;
        all.holds_rows = all.holds_rows || own.holds_rows;
        all.needs_order = all.needs_order || own.needs_order;
        all.takes_timestamp_order = all.takes_timestamp_order || own.takes_timestamp_order;
        if (own.needs_order || own.takes_timestamp_order) all.orders_itself = all.orders_itself && own.orders_itself;
        all.multiplies_rows = all.multiplies_rows || own.multiplies_rows;
        all.frontier_lag = std::max(all.frontier_lag, own.frontier_lag);
      }
      all.passes_event = all.passes_event || passes_event;
      add_waits(branch.operators, all);
    }
    return all;
  }
  [[nodiscard]] Lineage lineage() const override { return {.several = true, .later = holds_rows()}; }
  [[nodiscard]] std::size_t budget_shares() const override {
    std::size_t shares = 0;
    for (const ForkPlan::Branch& branch : plan_->branches) {
      for (const BoundOperator& each : branch.operators) shares += each.spec->budget_shares();
    }
    return shares;
  }
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override {
    EventTime earliest = EventTime::max();
    for (const ForkPlan::Branch& branch : plan_->branches) {
      for (const BoundOperator& each : branch.operators) earliest = std::min(earliest, each.spec->earliest_deadline(time));
    }
    return earliest;
  }
  [[nodiscard]] std::string describe() const override { return plan_->description; }
  void collect_fields(FieldUse& use) const override {
    for (const ForkPlan::Branch& branch : plan_->branches) {
      for (const BoundOperator& each : branch.operators) {
        each.spec->collect_fields(use);
        if (!each.spec->passes_event()) break;
      }
    }
    use.aggregated.clear();  // they may read fields that their branch adds
  }
  [[nodiscard]] StateScope state_scope() const override {
    for (const ForkPlan::Branch& branch : plan_->branches) {
      for (const BoundOperator& each : branch.operators) {
        const StateScope scope = each.spec->state_scope();
        if (scope.rows != StateScope::Rows::none || !scope.keeps_lists) return {};
      }
    }
    return StateScope::nothing();
  }
  /// Which branch a row took is not known, so the field has to come from the same field in all of them.
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    std::optional<std::string> source;
    for (const ForkPlan::Branch& branch : plan_->branches) {
      std::string name(field);
      for (std::size_t op = branch.operators.size(); op-- > 0;) {
        const std::optional<CarriedField> through = branch.operators[op].spec->carried(name);
        if (!through || (through->name != name && !is_of_hidden_key(name)) || !through->instead.empty())
          return std::nullopt;
        name = through->name;
      }
      if (source && *source != name) return std::nullopt;
      source = std::move(name);
    }
    return CarriedField{.name = source.value_or(std::string(field)), .instead = {}};
  }
  [[nodiscard]] ExpressionPtr grows_with() const override {
    for (const ForkPlan::Branch& branch : plan_->branches) {
      for (const BoundOperator& each : branch.operators) {
        if (ExpressionPtr key = each.spec->grows_with()) return key;
      }
    }
    return nullptr;
  }
  [[nodiscard]] std::uint32_t state_version() const override { return 2; }
  /// What its branches keep, in their order.
  [[nodiscard]] std::string state_key() const override {
    std::string keys;
    for (const ForkPlan::Branch& branch : plan_->branches) {
      bool follows_window = false;
      for (const BoundOperator& each : fuse(partition(branch.operators, nullptr))) {
        if (each.spec->state_bound() != "none") keys += fmt::format("{}{}: {}", keys.empty() ? "" : ", ", branch.name, each.spec->state_key());
        const auto* const aggregate = dynamic_cast<const AggregateSpec*>(each.spec.get());
        if (follows_window && aggregate != nullptr && aggregate->plan()->arguments_read_span)
          keys += deferred_arguments_mark;
        follows_window = each.name == "window";
      }
    }
    return fmt::format("fork({})", keys);
  }
  [[nodiscard]] std::string state_bound() const override {
    std::string bound;
    for (const ForkPlan::Branch& branch : plan_->branches) {
      for (const BoundOperator& each : branch.operators) {
        const std::string own = each.spec->state_bound();
        if (own != "none") bound += fmt::format("{}{}: {}", bound.empty() ? "" : "; ", branch.name, own);
      }
    }
    return bound.empty() ? "none" : bound;
  }

 private:
  /// A fork with other operators in its branches.
  template <typename Change>
  [[nodiscard]] OperatorSpecPtr changed(Change change) const;

  std::shared_ptr<const ForkPlan> plan_;
};

std::string text_of(const ForkPlan& plan) {
  std::vector<std::string> branches;
  for (const ForkPlan::Branch& branch : plan.branches) {
    std::string text = branch.name + ":";
    for (const BoundOperator& each : branch.operators) text += " ." + each.spec->describe();
    branches.push_back(std::move(text));
  }
  std::string text = fmt::format("fork({})", fmt::join(branches, ", "));
  if (plan.passing == ForkPlan::Passing::only_first) text += ".first()";
  if (plan.passing == ForkPlan::Passing::at_least) text += fmt::format(".any({})", plan.branches_needed);
  return text;
}

template <typename Change>
OperatorSpecPtr ForkSpec::changed(Change change) const {
  ForkPlan plan = *plan_;
  for (ForkPlan::Branch& branch : plan.branches) branch.operators = change(std::move(branch.operators));
  plan.description = text_of(plan);
  return std::make_shared<ForkSpec>(std::move(plan));
}

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  ForkPlan plan;
  for (const BoundArgument& argument : call.arguments) {
    if (std::ranges::find(plan.branches, argument.name, &ForkPlan::Branch::name) != plan.branches.end()) {
      diagnostics.error("E166", argument.at, fmt::format(".fork has two branches named `{}`", argument.name)).help =
          "rename one of the branches";
    }
    const bool complete = std::ranges::all_of(argument.branch, [](const BoundOperator& each) { return each.spec != nullptr; });
    if (!complete) return nullptr;  // reported where the operator was bound
    plan.branches.push_back({.name = argument.name, .operators = argument.branch});
  }
  if (plan.branches.empty()) {
    diagnostics.error("E154", call.at, ".fork needs at least one branch").help = "write `.fork(name: .where(...), other: .where(...))`";
    return nullptr;
  }
  if (call.qualifier == "first") plan.passing = ForkPlan::Passing::only_first;
  if (call.qualifier == "all") {
    plan.passing = ForkPlan::Passing::at_least;
    plan.branches_needed = plan.branches.size();
  }
  if (call.qualifier == "any") {
    plan.passing = ForkPlan::Passing::at_least;
    if (!call.qualifier_arguments.empty()) {
      const BoundArgument& needed = call.qualifier_arguments.front();
      const auto count = static_cast<std::int64_t>(plan.branches.size());
      const bool whole = needed.constant.kind() == data::Kind::integer;
      if (!whole || needed.constant.as_integer() < 1 || needed.constant.as_integer() > count) {
        diagnostics.error("E154", needed.at,
                          fmt::format("the branch count of .any must be between 1 and {}, found {}", count,
                                      data::display(needed.constant)));
        return nullptr;
      }
      plan.branches_needed = static_cast<std::size_t>(needed.constant.as_integer());
    }
  }
  plan.description = text_of(plan);
  return std::make_shared<ForkSpec>(std::move(plan));
}

}  // namespace

OperatorDescriptor fork_operator() {
  return {
      .name = "fork",
      .topic = OperatorTopic::several_streams,
      .summary = "Runs several operator chains on the same events and passes on their results.",
      .details =
          "The results for each event are emitted in branch order. Directly after `.fork`, `.any(k)` passes them only "
          "if at least k "
          "branches produced a result (default: 1), `.all()` only if every branch did, and `.first()` passes only the "
          "results of the first "
          "branch that did.",
      .example =
          "stream Rated = Reading .fork(hot: .where(celsius > 90) .select(level: \"hot\"), cold:"
          " .where(celsius < 0) .select(level: \"cold\")) .emit(level: level)",
      .example_input = R"(
          @0s Reading {celsius: 93}
          @1m Reading {celsius: 20}
          @2m Reading {celsius: -5}
      )",
      .traits = {.open_arguments = true,
                 .open_kind = ParameterKind::branch,
                 .stateful = true,
                 .qualifiers = {"any", "all", "first"}},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
