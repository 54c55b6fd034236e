#include "ops/fork_execution.h"

#include <fmt/format.h>

#include "catalog/budget_account.h"
#include "catalog/missing_history.h"
#include "data/merge_rows.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/nesting_operator.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using catalog::BoundOperator;
using catalog::BudgetAccount;
using catalog::Counter;
using catalog::Deadline;
using catalog::Effects;
using catalog::Emitter;
using catalog::Firing;
using catalog::LogLevel;
using catalog::MissingHistory;
using catalog::Operator;
using catalog::OperatorContext;
using catalog::OperatorSpec;
using catalog::order_of;
using catalog::StateUsage;
using catalog::TimeSteps;
using ListKey = std::pair<std::uint32_t, std::uint32_t>;  // position, list

class Collected final : public Emitter {
 public:
  void emit(data::Rows rows) override {
    if (!rows.empty()) chunks_.push_back(std::move(rows));
  }
  [[nodiscard]] data::Rows take() {
    data::Rows rows;
    if (!chunks_.empty()) rows = data::concatenate(chunks_);
    chunks_.clear();
    return rows;
  }

 private:
  std::vector<data::Rows> chunks_;
};

/// Forwards to the fork's effects. Records the rows that fail in one operator of a branch, and names it in warnings.
class BranchEffects final : public Effects {
 public:
  BranchEffects(Effects& outer, std::vector<ListKey>& failed, std::string_view place)
      : outer_(outer), failed_(failed), place_(place) {}
  void output(const data::Rows& rows) override { outer_.output(rows); }
  void write(std::size_t sink, const data::Rows& rows) override { outer_.write(sink, rows); }
  void print(const data::Rows& rows, std::size_t i, std::string line) override {
    outer_.print(rows, i, std::move(line));
  }
  void log(const data::Rows& rows, std::size_t i, LogLevel level, std::string line) override {
    outer_.log(rows, i, level, std::move(line));
  }
  void alert(const data::Rows& rows, std::size_t i, std::string message, std::string_view webhook) override {
    outer_.alert(rows, i, std::move(message), webhook);
  }
  void warn_once(const data::Rows& rows, std::size_t i, std::string_view topic, std::string message) override {
    outer_.warn_once(rows, i, fmt::format("{}: {}", place_, topic), std::move(message));
  }
  void warn_of_both(const data::Rows& rows, std::size_t i, std::string_view topic, unsigned which,
                    std::string message) override {
    outer_.warn_of_both(rows, i, fmt::format("{}: {}", place_, topic), which, std::move(message));
  }
  void count(Counter counter, std::uint64_t amount) override { outer_.count(counter, amount); }
  void count_named(std::string_view counter, std::uint64_t amount) override { outer_.count_named(counter, amount); }
  void late(const data::Rows& rows) override { outer_.late(rows); }
  void emit_past_remaining_operators(const data::Rows& rows) override { outer_.emit_past_remaining_operators(rows); }
  void failed(const data::Rows& rows, std::size_t i) override {
    failed_.emplace_back(rows.position(i), rows.list(i));
    outer_.failed(rows, i);
  }

 private:
  Effects& outer_;
  std::vector<ListKey>& failed_;
  std::string_view place_;
};

OperatorContext context_with(const OperatorContext& outer, Effects& effects) {
  return {.effects = effects,
          .evaluation = outer.evaluation,
          .epoch = outer.epoch,
          .stream = outer.stream,
          .next_list = outer.next_list,
          .time = outer.time,
          .is_inferred = outer.is_inferred,
          .end_of_input = outer.end_of_input,
          .deadline_order = outer.deadline_order,
          .continues_batch = outer.continues_batch};
}

class Fork final : public NestingOperator {
 public:
  explicit Fork(std::shared_ptr<const ForkPlan> plan) : plan_(std::move(plan)) {
    for (const ForkPlan::Branch& branch : plan_->branches) {
      std::vector<Step>& steps = branches_.emplace_back();
      for (const BoundOperator& each : branch.operators) {
        steps.push_back(
            {.op = each.spec->make(), .place = fmt::format("{}.{}", branch.name, steps.size()), .failed = {}});
      }
    }
  }

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    if (!context.continues_batch) forget_failures();
    run(rows, context, out, [](Operator& op, const data::Rows& input, OperatorContext& inner, Emitter& collected) {
      if (!input.empty()) op.process(input, inner, collected);
    });
  }

  [[nodiscard]] std::optional<Deadline> next_deadline() override {
    const Step* first = first_due();
    return first == nullptr ? std::nullopt : first->op->next_deadline();
  }

  void process_deadline(const Firing& firing, OperatorContext& context, Emitter& out) override {
    if (!context.continues_batch) forget_failures();
    const Step* const due = first_due();
    if (due == nullptr) return;
    run({}, context, out, [&](Operator& op, const data::Rows& input, OperatorContext& inner, Emitter& collected) {
      if (&op == due->op.get()) op.timed()->fire(firing, inner, collected);
      else if (!input.empty()) op.process(input, inner, collected);
    });
  }

  [[nodiscard]] EventTime output_time_lower_bound() override {
    EventTime time = EventTime::max();
    for (const std::vector<Step>& steps : branches_) {
      for (const Step& step : steps) time = std::min(time, step.op->output_time_lower_bound());
    }
    return time;
  }

  void advance(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    forget_failures();
    run(rows, context, out, [&](Operator& op, const data::Rows& input, OperatorContext& inner, Emitter& collected) {
      op.advance(steps, input, inner, collected);
    });
  }

  void finish(OperatorContext& context, Emitter& out) override {
    run({}, context, out, [](Operator& op, const data::Rows& input, OperatorContext& inner, Emitter& collected) {
      if (!input.empty()) op.advance({}, input, inner, collected);
      op.finish(inner, collected);
    });
  }

  void after_epoch(std::span<const ListKey> failed, OperatorContext& context, Emitter& routed) override {
    for (std::vector<Step>& steps : branches_) {
      std::vector<ListKey> later(failed.begin(), failed.end());
      // In reverse order, so that each operator sees the failures after it. Routed rows have that order too.
      for (std::size_t s = steps.size(); s-- > 0;) {
        std::ranges::sort(later);
        later.erase(std::ranges::unique(later).begin(), later.end());
        BranchEffects effects(context.effects, ignored_, steps[s].place);
        OperatorContext inner = context_with(context, effects);
        steps[s].op->after_epoch(later, inner, routed);
        later.insert(later.end(), steps[s].failed.begin(), steps[s].failed.end());
      }
    }
    ignored_.clear();
  }

  void add_accounts(std::vector<BudgetAccount*>& to) override {
    for (const std::vector<Step>& steps : branches_) {
      for (const Step& step : steps) step.op->add_accounts(to);
    }
  }
  [[nodiscard]] StateUsage usage() const override {
    StateUsage sum;
    for (const std::vector<Step>& steps : branches_) {
      for (const Step& step : steps) sum += step.op->usage();
    }
    return sum;
  }
  /// Writes each stateful operator with its version. Version 1 has all operators in one sequence.
  void save(state::SnapshotWriter& to) const override {
    const Result<void> saved = for_each_keeping([&](const OperatorSpec& spec, Operator& op) -> Result<void> {
      to.put(std::uint64_t{spec.state_version()});
      state::put_nested(to, op);
      return {};
    });
    VARPULIS_ASSERT(saved.ok());
  }
  Result<void> load(state::SnapshotReader& from) override {
    if (from.version() == 1) {
      for (const std::vector<Step>& steps : branches_) {
        for (const Step& step : steps) VARPULIS_CHECK(step.op->load(from));
      }
      return {};
    }
    return for_each_keeping([&](const OperatorSpec&, Operator& op) -> Result<void> {
      std::uint64_t version = 0;
      std::string_view bytes;
      VARPULIS_CHECK(from.get(version));
      VARPULIS_CHECK(from.get(bytes));
      state::SnapshotReader own(bytes, static_cast<std::uint32_t>(version));
      return op.load(own);
    });
  }

 private:
  struct Step {
    std::unique_ptr<Operator> op;
    std::string place;
    std::vector<ListKey> failed;  // in this epoch
  };

  template <typename Use>
  Result<void> for_each_keeping(Use use) const {
    for (std::size_t b = 0; b < branches_.size(); ++b) {
      for (std::size_t s = 0; s < branches_[b].size(); ++s) {
        const OperatorSpec& spec = *plan_->branches[b].operators[s].spec;
        if (spec.state_bound() != "none") VARPULIS_CHECK(use(spec, *branches_[b][s].op));
      }
    }
    return {};
  }

  void forget_failures() {
    for (std::vector<Step>& branch : branches_) {
      for (Step& step : branch) step.failed.clear();
    }
  }

  /// The operator with the earliest deadline; the first branch wins a tie.
  [[nodiscard]] const Step* first_due() {
    const Step* best = nullptr;
    std::optional<Deadline> earliest;
    for (const std::vector<Step>& steps : branches_) {
      for (const Step& step : steps) {
        const std::optional<Deadline> next = step.op->next_deadline();
        if (!next) continue;
        const auto order = [](const Deadline& each) {
          return std::tuple(each.time, !each.release, each.first, each.first_text);
        };
        if (earliest && order(*earliest) <= order(*next)) continue;
        earliest = next;
        best = &step;
      }
    }
    return best;
  }

  template <typename RunOperator>
  void run(const data::Rows& rows, OperatorContext& context, Emitter& out, RunOperator run_operator) {
    std::vector<data::Rows> results;
    for (std::vector<Step>& steps : branches_) {
      data::Rows current = rows;
      for (Step& step : steps) {
        BranchEffects effects(context.effects, step.failed, step.place);
        OperatorContext inner = context_with(context, effects);
        if (context.history != nullptr) {
          const MissingHistory& own =
              context.history->branches[results.size()][static_cast<std::size_t>(&step - steps.data())];
          if (own.has_effect()) inner.history = &own;
        }
        Collected collected;
        run_operator(*step.op, current, inner, collected);
        current = collected.take();
      }
      results.push_back(std::move(current));
    }
    merge(results, context, out);
  }

  /// Interleaves the branches' results list by list.
  void merge(std::vector<data::Rows>& results, const OperatorContext& context, Emitter& out) const {
    std::vector<std::size_t> begin(results.size(), 0), end(results.size(), 0);
    std::vector<data::RowReference> order;
    const auto place = [&](std::size_t b) {
      const data::Rows& rows = results[b];
      return std::make_tuple(rows.position(begin[b]), order_of(rows.deadline(begin[b]), context.deadline_order),
                             rows.list(begin[b]));
    };
    for (;;) {
      std::size_t next = results.size();
      for (std::size_t b = 0; b < results.size(); ++b) {
        if (begin[b] < results[b].size() && (next == results.size() || place(b) < place(next))) next = b;
      }
      if (next == results.size()) break;
      const auto list = place(next);
      std::size_t branches = 0;
      for (std::size_t b = 0; b < results.size(); ++b) {
        const std::size_t from = begin[b];
        while (begin[b] < results[b].size() && place(b) == list) ++begin[b];
        end[b] = begin[b];
        begin[b] = from;
        if (end[b] > from) ++branches;
      }
      const bool passes = plan_->passing != ForkPlan::Passing::at_least || branches >= plan_->branches_needed;
      for (std::size_t b = 0; b < results.size(); ++b) {
        const bool chosen = passes && (plan_->passing != ForkPlan::Passing::only_first || b == next);
        for (std::size_t i = begin[b]; chosen && i < end[b]; ++i) {
          order.push_back({.chunk = static_cast<std::uint32_t>(b), .index = static_cast<std::uint32_t>(i)});
        }
        begin[b] = end[b];
      }
    }
    if (order.empty()) return;
    // Several rows of one list may now share a position, which keys without lists cannot represent.
    std::vector<data::Rows> filled;
    std::vector<std::uint32_t> chunk_of(results.size(), 0);
    for (std::size_t b = 0; b < results.size(); ++b) {
      if (results[b].empty()) continue;
      chunk_of[b] = static_cast<std::uint32_t>(filled.size());
      filled.push_back(with_lists(std::move(results[b])));
    }
    for (data::RowReference& reference : order) reference.chunk = chunk_of[reference.chunk];
    out.emit(data::pick_rows(filled, order));
  }

  static data::Rows with_lists(data::Rows rows) {
    if (!rows.keys->list.empty()) return rows;
    auto keys = std::make_shared<data::Keys>(*rows.keys);
    keys->list.resize(keys->position.size(), 0);
    rows.keys = std::move(keys);
    return rows;
  }

  std::shared_ptr<const ForkPlan> plan_;
  std::vector<std::vector<Step>> branches_;
  std::vector<ListKey> ignored_;
};

}  // namespace

std::unique_ptr<catalog::Operator> make_fork(std::shared_ptr<const ForkPlan> plan) {
  return std::make_unique<Fork>(std::move(plan));
}

}  // namespace varpulis::ops
