#pragma once
// One stage at run time: the state of its operators, its counters, and the warnings it already gave.
#include <array>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "catalog/missing_history.h"
#include "catalog/operator.h"
#include "plan/plan.h"
#include "runtime/chain/progress.h"
#include "runtime/effect_buffer.h"
#include "runtime/input_rows.h"
#include "runtime/stage_observer.h"
#include "runtime/table_shrinker.h"

namespace varpulis::runtime {

class StageTables;
class Timeline;

/// Calls the operators of a stage for StageRunner::run_with().
class OperatorDriver {
 public:
  virtual void run_operator(std::uint32_t op, const data::Rows& rows, catalog::OperatorContext& context,
                            catalog::Emitter& out) = 0;

 protected:
  ~OperatorDriver() = default;
};

/// What a stage is run with.
struct StageCall {
  const data::Epoch& epoch;
  catalog::EvaluationContext& evaluation;
  StageObserver* stage_observer = nullptr;
  EventTime time = EventTime::min();  // stream time at the end of input
  bool end_of_input = false;
  catalog::ShardNotes* notes = nullptr;  // where rows are divided among shards
  bool is_read = true;  // as OperatorContext::is_read
  const Timeline* timeline = nullptr;  // in a chain: the `deadline` keys of rows are its moments

  [[nodiscard]] bool has_foreign_rows() const { return notes != nullptr && !notes->foreign_rows.empty(); }
};

class StageRunner {
 public:
  /// `stage` outlives the runner.
  explicit StageRunner(const plan::Stage& stage, std::shared_ptr<Prefilter> prefilter = nullptr);
  ~StageRunner();
  StageRunner(const StageRunner&) = delete;
  StageRunner& operator=(const StageRunner&) = delete;

  /// The effects of all calls since the last time.
  [[nodiscard]] EffectBuffer take_effects() { return std::exchange(effects_, {}); }

  /// What reaches the stage, as of runtime::collect_input().
  [[nodiscard]] data::Rows collect_input(std::span<const data::Rows* const> raw, const std::vector<plan::Stage>& stages,
                                         const ProducedRows& produced, catalog::EvaluationContext& context,
                                         std::vector<catalog::ShardNotes>* notes = nullptr,
                                         std::span<const std::uint32_t> deadline_order = {});
  /// An epoch as a whole: every operator merges the rows with the steps of stream time.
  [[nodiscard]] Produced advance(data::Rows rows, catalog::TimeSteps steps, const StageCall& call);
  /// End of input, after all deadlines: the last rows, and what each operator still has.
  [[nodiscard]] Produced finish(data::Rows rows, const StageCall& call);

  /// As advance(), with the time that `driver` has for each operator.
  [[nodiscard]] Produced run_with(OperatorDriver& driver, data::Rows rows, const StageCall& call);
  /// What one operator still has at the end of input.
  [[nodiscard]] Produced finish_operator(std::size_t op, const StageCall& call);
  /// Rows that came too late for the stage: counted, output as the type of `late_to`, and part of what the next call produces.
  void reject_late(const data::Rows& rows);
  /// Rows that came and that the first operator would have dropped.
  void count_passed_over(std::uint64_t rows) {
    counts_.rows_in += rows;
    counts_.operators.front().first += rows;
  }
  void count(catalog::Counter counter, std::uint64_t amount) { catalog::add_count(counts_.counters[static_cast<std::size_t>(counter)], amount); }

  [[nodiscard]] std::size_t operator_count() const { return operators_.size(); }
  [[nodiscard]] const catalog::OperatorFlags& flags_of(std::size_t op) const { return flags_[op]; }
  [[nodiscard]] catalog::Operator& operator_at(std::size_t op) { return *operators_[op]; }
  [[nodiscard]] const catalog::Operator& operator_at(std::size_t op) const { return *operators_[op]; }
  /// Nothing came the last time, no row and no time: as long as that goes on, running it has no effect.
  [[nodiscard]] bool is_settled() const { return is_settled_; }
  /// Some operator has deadlines.
  [[nodiscard]] bool needs_time() const { return needs_time_; }
  /// Its stream time matters to itself.
  [[nodiscard]] bool follows_time() const { return follows_time_; }
  [[nodiscard]] const plan::Stage& stage() const { return stage_; }
  /// In a chain: how far the time of each operator has come, and in the last entry that of the stream's input.
  [[nodiscard]] std::vector<OperatorProgress>& progress() { return progress_; }
  [[nodiscard]] const std::vector<OperatorProgress>& progress() const { return progress_; }
  /// The number of the next current list in this epoch; the graph sets it back when an epoch begins.
  [[nodiscard]] std::uint32_t& next_list() { return next_list_; }

  struct Counts {
    std::uint64_t rows_in = 0, rows_out = 0, outputs = 0;
    std::array<std::uint64_t, static_cast<std::size_t>(catalog::Counter::count_)> counters{};
    std::map<std::string, std::uint64_t, std::less<>> named;
    std::vector<std::pair<std::uint64_t, std::uint64_t>> operators;  // rows in and out of each

    Counts& operator+=(const Counts& other);
    friend bool operator==(const Counts&, const Counts&) = default;
  };
  /// For some epochs the first operator takes the rows of each type by themselves.
  [[nodiscard]] bool may_accept_unmerged_inputs() const { return may_accept_unmerged_inputs_; }
  /// As advance(), if the first operator does so with these raw rows of the stage's types.
  [[nodiscard]] bool accepts_unmerged_inputs(std::span<const catalog::RowsOfType> raw) {
    return operators_.front()->accepts_unmerged_inputs(raw);
  }
  [[nodiscard]] Produced process_by_type(std::span<const catalog::RowsOfType> raw, const StageCall& call);
  /// Rows that its first operator made elsewhere, of the type of the stream.
  [[nodiscard]] Produced advance_behind_first(data::Rows rows, const StageCall& call);
  /// Replaces an operator's state, for example by the one that its group has come to.
  void replace_operator(std::size_t op, std::unique_ptr<catalog::Operator> with) { operators_[op] = std::move(with); }
  /// By operator, or empty.
  void set_history(std::vector<catalog::MissingHistory> history) { history_ = std::move(history); }
  /// Of a stage that is a table, or looks one up.
  void set_tables(std::unique_ptr<StageTables> tables);
  /// Of a stage that aggregates a table: see catalog::TableAggregateOperator.
  void fill_aggregate(const table::Table& rows, const StageCall& call);
  [[nodiscard]] bool lacks_history() const { return !history_.empty(); }
  /// After an epoch: releases the memory of operators whose entries have mostly expired.
  void shrink_tables(const data::Epoch& epoch);
  /// In a task: runs only the first operators. Their results do not count as those of the stream.
  void cut_after(std::uint32_t operators) { cut_ = operators; }
  /// The rows of the next advance() or finish() have passed the operators before `op`, which found `late`.
  void resume_at(std::uint32_t op, data::Rows late);
  /// Operator::predict_closings() of the last operator before the cut. Passes `rows` through the operators before it;
  /// advance() must follow with these rows.
  [[nodiscard]] std::vector<catalog::TimeStep> predict_closings(data::Rows& rows, catalog::TimeSteps steps,
                                                                const StageCall& call);
  [[nodiscard]] Counts take_counts() { return std::exchange(counts_, no_counts()); }
  [[nodiscard]] const Counts& counts() const { return counts_; }
  /// What the stage did elsewhere.
  void add(const Counts& counts) { counts_ += counts; }
  /// Takes over what the stage of an equal stream has counted and keeps.
  void copy(const StageRunner& equal);
  /// Whether that would change nothing.
  [[nodiscard]] bool stands_as(const StageRunner& equal) const;
  /// What the operators keep now; costs a look at each.
  [[nodiscard]] std::vector<catalog::StateUsage> usage() const;
  /// What its forecasts were worth; null where it makes none.
  [[nodiscard]] const forecast::Calibration* calibration() const;

  /// Zero for each operator.
  [[nodiscard]] Counts no_counts() const;

 private:
  class CollectedRows;
  class OperatorEffects;
  class OperatorResults;
  /// Runs the operators from `first` on; `invoke(op, rows, context, out)` calls each.
  template <typename Invoke>
  [[nodiscard]] Produced run(std::size_t first, data::Rows rows, const StageCall& call, Invoke invoke);
  /// Counts the rows that enter the stream. Returns the first operator that has to run.
  [[nodiscard]] std::uint32_t enter(const data::Rows& rows, const StageCall& call);
  void hear_failures(const StageCall& call, Produced& produced);
  [[nodiscard]] catalog::OperatorContext context(std::size_t op, const StageCall& call);
  [[nodiscard]] catalog::OperatorContext begin_operator(std::uint32_t op, const StageCall& call);
  void count_operator(std::uint32_t op, std::uint64_t rows_in, std::uint64_t rows_out) {
    counts_.operators[op].first += rows_in;
    counts_.operators[op].second += rows_out;
    rows_seen_ += rows_in;
  }
  [[nodiscard]] data::Rows take_late(const StageCall& call);
  [[nodiscard]] data::Rows with_passed_by(data::Rows rows, const StageCall& call);
  const plan::Stage& stage_;
  std::shared_ptr<Prefilter> prefilter_;  // may be null
  std::shared_ptr<const std::string> name_;
  std::unique_ptr<StageTables> tables_;  // may be null
  EffectBuffer effects_;
  std::vector<OperatorEffects> operator_effects_;
  std::vector<std::unique_ptr<catalog::Operator>> operators_;
  std::vector<catalog::OperatorFlags> flags_;
  std::vector<OperatorProgress> progress_;
  std::vector<catalog::MissingHistory> history_;
  std::vector<std::pair<std::uint32_t, TableShrinker>> shrinkers_;  // of the operators whose state expires
  std::uint64_t rows_seen_ = 0;                                     // by all operators; never reset, unlike `counts_`
  bool needs_time_ = false;
  bool may_accept_unmerged_inputs_ = false;
  bool is_settled_ = false;
  bool follows_time_ = false;
  bool shows_times_ = false;                   // what it makes has the field `timestamp` of events by name
  std::uint32_t next_list_ = 0;
  std::optional<std::uint32_t> cut_, resumes_at_;
  std::vector<data::Rows> late_;               // of this run, on their way to consumers of `late_to`
  std::vector<data::Rows> passed_by_;          // of this run, past the later operators
  Counts counts_;
  std::set<std::string, std::less<>> warned_;  // topics, with the operator's number, that need not be told again
};

}  // namespace varpulis::runtime
