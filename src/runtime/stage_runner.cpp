#include "runtime/stage_runner.h"

#include <algorithm>

#include "base/assert.h"
#include "catalog/group_emitter.h"
#include "data/event_times.h"
#include "data/merge_rows.h"
#include "data/result_marks.h"
#include "runtime/chain/timeline.h"
#include "runtime/prefilter.h"
#include "runtime/result_groups.h"
#include "runtime/stage_tables.h"

namespace varpulis::runtime {

using catalog::Counter;
using catalog::LogLevel;
using data::Rows;

/// Collects what an operator passes on in one epoch.
class StageRunner::CollectedRows final : public catalog::Emitter {
 public:
  void emit(Rows rows) override {
    if (rows.empty()) return;
    if (first_.empty()) first_ = std::move(rows);
    else further_.push_back(std::move(rows));
  }
  [[nodiscard]] Rows take() {
    if (further_.empty()) return std::move(first_);
    further_.insert(further_.begin(), std::move(first_));
    return data::concatenate(further_);
  }

 private:
  Rows first_;
  std::vector<Rows> further_;
};

namespace {

std::span<const std::uint32_t> deadline_order_of(const StageCall& call) {
  return call.timeline == nullptr ? std::span<const std::uint32_t>() : call.timeline->indices();
}

/// The rows of all chunks by (position, deadline, list).
Rows in_order(std::vector<Rows>& chunks, const StageCall& call) {
  if (chunks.size() == 1) return std::move(chunks.front());
  std::vector<data::RowReference> order;
  for (std::uint32_t c = 0; c < chunks.size(); ++c) {
    for (std::uint32_t i = 0; i < chunks[c].size(); ++i) order.push_back({.chunk = c, .index = i});
  }
  std::ranges::stable_sort(order, {}, [&](const data::RowReference& row) {
    const Rows& chunk = chunks[row.chunk];
    return std::make_tuple(chunk.position(row.index),
                           catalog::order_of(chunk.deadline(row.index), deadline_order_of(call)),
                           chunk.list(row.index));
  });
  return data::pick_rows(chunks, order);
}

/// Observers see the deadlines themselves, not their moments.
Rows as_observed(const Rows& rows, const StageCall& call) {
  return call.timeline == nullptr ? rows : call.timeline->with_deadlines(rows);
}

/// What other streams get: results of windows that are still open go no further.
Rows without_early_results(Rows rows) {
  data::Bitmap complete(rows.size(), true);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if ((rows.flags(i) & data::early_result) != 0) complete.reset(i);
  }
  return complete.all() ? std::move(rows) : rows.where(complete);
}

/// The aggregates over a table get all its changes, and its other readers only the inserts and updates.
void divide_changes(const plan::Stage& table, Rows& rows, Produced& produced) {
  std::string type = catalog::changes_type(table.name);
  if (rows.empty() || std::ranges::count(table.routes, type) == 0) return;
  Rows changes = rows;
  changes.type = std::make_shared<const std::string>(std::move(type));
  const std::vector<Rows> routed{std::move(produced.routed), std::move(changes)};
  produced.routed = routed.front().empty() ? routed.back() : data::concatenate(routed);
  const data::Column* const removed = rows.batch->find(catalog::removed_column);
  if (removed == nullptr) return;
  data::Bitmap current(rows.size(), false);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (removed->is_missing(rows.row(i))) current.set(i);
  }
  rows = rows.where(current);
}

std::string saved(const catalog::Operator& of) {
  state::SnapshotWriter to;
  of.save(to);
  return to.take();
}

}  // namespace

/// The Effects that one operator of the stage sees during one epoch.
class StageRunner::OperatorEffects final : public catalog::Effects {
 public:
  OperatorEffects(StageRunner& runner, std::uint32_t op) : runner_(runner), op_(op) {}

  void output(const Rows& rows) override {
    runner_.counts_.outputs += rows.size();
    runner_.effects_.add_rows(EffectKind::output, rank(), op_, 0, rows);
  }
  void write(std::size_t sink, const Rows& rows) override {
    runner_.effects_.add_rows(EffectKind::write, rank(), op_, sink, rows);
  }
  void print(const Rows& rows, std::size_t i, std::string line) override {
    runner_.effects_.add_line(EffectKind::print, rank(), op_, rows, i, std::move(line));
  }
  void log(const Rows& rows, std::size_t i, LogLevel level, std::string line) override {
    runner_.effects_.add_line(EffectKind::log, rank(), op_, rows, i, std::move(line), level);
  }
  void alert(const Rows& rows, std::size_t i, std::string message, std::string_view webhook) override {
    runner_.effects_.add_line(EffectKind::alert, rank(), op_, rows, i, std::move(message), LogLevel::info, webhook);
  }
  void warn_once(const Rows& rows, std::size_t i, std::string_view topic, std::string message) override {
    if (!runner_.warned_.insert(fmt::format("{}:{}", op_, topic)).second) return;
    runner_.effects_.add_warning(rows, i, {.stage = rank(), .op = op_, .text = std::string(topic)}, std::move(message));
  }
  void warn_of_both(const Rows& rows, std::size_t i, std::string_view topic, unsigned which, std::string message) override {
    if (!runner_.warned_.insert(fmt::format("{}:{}: {}", op_, topic, which)).second) return;
    runner_.effects_.add_warning(rows, i, {.stage = rank(), .op = op_, .text = std::string(topic), .which = static_cast<std::int8_t>(which)},
                                 std::move(message));
  }
  void count(Counter counter, std::uint64_t amount) override {
    runner_.count(counter, amount);
  }
  void count_named(std::string_view counter, std::uint64_t amount) override {
    auto& named = runner_.counts_.named;
    const auto found = named.find(counter);
    if (found == named.end()) named.emplace(std::string(counter), amount);
    else found->second += amount;
  }
  void late(const Rows& rows) override {
    count(Counter::late, rows.size());
    const auto& event_time = runner_.stage_.settings.event_time;
    if (!event_time || event_time->late_to.empty() || rows.empty()) return;
    Rows leaving = rows;
    leaving.types = nullptr;
    leaving.type = std::make_shared<const std::string>(event_time->late_to);
    output(leaving);
    runner_.late_.push_back(std::move(leaving));
  }
  void emit_past_remaining_operators(const Rows& rows) override {
    if (!rows.empty()) runner_.passed_by_.push_back(rows);
  }
  void failed(const Rows& rows, std::size_t i) override { failed_.emplace_back(rows.position(i), rows.list(i)); }
  void matched(const Rows& rows, std::size_t i, catalog::MatchRecord record) override {
    runner_.effects_.add_match(rank(), op_, rows, i, std::move(record));
  }

  [[nodiscard]] const std::vector<std::pair<std::uint32_t, std::uint32_t>>& failed_rows() const { return failed_; }
  void forget_failed_rows() { failed_.clear(); }

 private:
  [[nodiscard]] std::uint32_t rank() const { return runner_.stage_.rank; }
  StageRunner& runner_;
  std::uint32_t op_;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> failed_;
};

/// Collects the results of one call. If they come in groups, each group at once passes the stateless operators that
/// follow, and only what these leave is kept.
class StageRunner::OperatorResults final : public catalog::GroupEmitter {
 public:
  OperatorResults(StageRunner& runner, std::uint32_t op, const StageCall& call)
      : runner_(runner), call_(call), op_(op), next_(op + 1) {}

  void emit(Rows rows) override {
    emitted_ += rows.size();
    group_.emit(std::move(rows));
  }

  void end_group(std::uint32_t first) override {
    if (!passed_) begin_groups();
    Rows rows = pass_group();
    if (call_.notes != nullptr) {
      runner_.next_list_ =
          drop_unused_lists({.first = first, .end = runner_.next_list_}, rows, runner_.effects_, *call_.notes);
    }
    passed_->rows.emit(std::move(rows));
    passed_->effects.append(runner_.take_effects());
  }

  /// After the call: the input of next_operator().
  [[nodiscard]] Rows take() {
    if (!passed_) return group_.take();
    passed_->rows.emit(pass_group());
    passed_->effects.append(runner_.take_effects());
    runner_.effects_ = std::move(passed_->effects);
    return passed_->rows.take();
  }
  [[nodiscard]] std::uint32_t next_operator() const { return next_; }
  [[nodiscard]] std::size_t emitted() const { return emitted_; }

 private:
  /// What the earlier groups have left.
  struct Passed {
    CollectedRows rows;
    EffectBuffer effects;
  };

  void begin_groups() {
    passed_ = std::make_unique<Passed>();
    if (call_.stage_observer != nullptr) return;  // it sees each operator once
    const plan::Stage& stage = runner_.stage_;
    const auto count = runner_.cut_.value_or(static_cast<std::uint32_t>(stage.operators.size()));
    while (next_ < count && accepts_groups(stage.operators[next_])) ++next_;
    is_unread_ = next_ == count && !runner_.cut_ && !call_.is_read && !stage.outputs_final;
  }

  [[nodiscard]] Rows pass_group() {
    Rows rows = std::exchange(group_, {}).take();
    for (std::uint32_t op = op_ + 1; op < next_ && !rows.empty(); ++op) {
      // Not begin_operator(): the notes still describe the running operator.
      catalog::OperatorContext context = runner_.context(op, call_);
      CollectedRows out;
      runner_.operators_[op]->process(rows, context, out);
      const std::size_t rows_in = rows.size();
      rows = detach_if_sparse(out.take());
      runner_.count_operator(op, rows_in, rows.size());
    }
    if (!is_unread_) return rows;
    runner_.counts_.rows_out += rows.size();
    return {};
  }

  StageRunner& runner_;
  const StageCall& call_;
  std::uint32_t op_, next_;
  bool is_unread_ = false;
  std::size_t emitted_ = 0;
  CollectedRows group_;
  std::unique_ptr<Passed> passed_;  // null until a group ends
};

StageRunner::Counts& StageRunner::Counts::operator+=(const Counts& other) {
  rows_in += other.rows_in;
  rows_out += other.rows_out;
  outputs += other.outputs;
  for (std::size_t c = 0; c < counters.size(); ++c) catalog::add_count(counters[c], other.counters[c]);
  for (const auto& [name, amount] : other.named) named[name] += amount;
  for (std::size_t op = 0; op < operators.size(); ++op) {
    operators[op].first += other.operators[op].first;
    operators[op].second += other.operators[op].second;
  }
  return *this;
}

StageRunner::Counts StageRunner::no_counts() const {
  Counts counts;
  counts.operators.resize(operators_.size());
  return counts;
}

StageRunner::~StageRunner() = default;

StageRunner::StageRunner(const plan::Stage& stage, std::shared_ptr<Prefilter> prefilter)
    : stage_(stage), prefilter_(std::move(prefilter)), name_(std::make_shared<const std::string>(stage.name)) {
  for (const catalog::BoundOperator& each : stage.operators) {
    std::unique_ptr<catalog::Operator> prefiltered = prefilter_ ? prefilter_->make_operator(*each.spec) : nullptr;
    operators_.push_back(prefiltered ? std::move(prefiltered) : each.spec->make());
    needs_time_ = flags_.emplace_back(each.spec->flags()).needs_time || needs_time_;
  }
  for (std::uint32_t op = 0; op < operators_.size(); ++op) {
    operator_effects_.emplace_back(*this, op);
    if (flags_[op].needs_time || flags_[op].needs_order) shrinkers_.emplace_back(op, TableShrinker());
  }
  counts_.operators.resize(operators_.size());
  progress_.resize(operators_.size() + 1);
  const auto is_plain = [](const plan::Input& input) { return input.filter == nullptr; };
  const auto needs_time = [](const catalog::BoundOperator& each) { return each.spec->needs_time(); };
  may_accept_unmerged_inputs_ = !stage.operators.empty() && stage.operators.front().spec->may_accept_unmerged_inputs() && stage.upstream.empty() &&
                    !stage.settings.event_time && std::ranges::all_of(stage.inputs, is_plain) &&
                    std::none_of(stage.operators.begin() + 1, stage.operators.end(), needs_time);
  follows_time_ = needs_time_ || stage.settings.event_time.has_value();
  if (stage.operators.empty() || !stage.operators.front().spec->pattern()) return;
  catalog::FieldUse use;
  stage.operators.front().spec->collect_fields(use);
  shows_times_ = use.fields.contains("timestamp");
  for (const catalog::BoundOperator& each : stage.operators) each.spec->collect_fields(use);
  shows_times_ = shows_times_ || use.fields.contains(catalog::FieldUse::times_of_elements);
}

Rows StageRunner::collect_input(std::span<const Rows* const> raw, const std::vector<plan::Stage>& stages,
                                const ProducedRows& produced, catalog::EvaluationContext& context,
                                std::vector<catalog::ShardNotes>* notes,
                                std::span<const std::uint32_t> deadline_order) {
  OperatorEffects effects(*this, 0);
  Rows rows = runtime::collect_input(stage_, raw, stages, produced, context, effects, next_list_, deadline_order, notes,
                                     prefilter_.get());
  return shows_times_ ? data::with_event_times(std::move(rows)) : rows;
}

void StageRunner::set_tables(std::unique_ptr<StageTables> tables) { tables_ = std::move(tables); }

void StageRunner::fill_aggregate(const table::Table& rows, const StageCall& call) {
  // What is wrong with the rows was reported when they were added.
  const Counts counts = counts_;
  const auto warned = warned_;
  catalog::OperatorContext operator_context = context(0, call);
  static_cast<catalog::TableAggregateOperator&>(*operators_.front()).add_rows_of(rows, operator_context);
  operator_effects_.front().forget_failed_rows();
  counts_ = counts;
  warned_ = warned;
  effects_ = {};
}

catalog::OperatorContext StageRunner::context(std::size_t op, const StageCall& call) {
  if (tables_) [[unlikely]] {
    tables_->enter(op, call.epoch, call.timeline);
    call.evaluation.tables = tables_.get();
  }
  return {.effects = operator_effects_[op],
          .evaluation = call.evaluation,
          .epoch = call.epoch,
          .stream = stage_.name,
          .next_list = next_list_,
          .time = call.time,
          .end_of_input = call.end_of_input,
          .notes = call.notes,
          .is_read = call.is_read,
          .deadline_order = deadline_order_of(call),
          .history = lacks_history() && history_[op].has_effect() ? &history_[op] : nullptr};
}

catalog::OperatorContext StageRunner::begin_operator(std::uint32_t op, const StageCall& call) {
  if (call.notes != nullptr) {
    call.notes->origin = (std::uint64_t{stage_.rank} << 32U) + op + 1;
    call.notes->wave = call.timeline == nullptr ? op + 1 : 0;  // a timeline orders lists by moment
  }
  return context(op, call);
}

template <typename Invoke>
Produced StageRunner::run(std::size_t first, Rows rows, const StageCall& call, Invoke invoke) {
  next_list_ = std::max(next_list_, first_list);
  const auto count = cut_.value_or(static_cast<std::uint32_t>(operators_.size()));
  for (auto op = static_cast<std::uint32_t>(first); op < count;) {
    const std::size_t rows_in = rows.size();
    const Rows traced = call.stage_observer != nullptr ? as_observed(rows, call) : Rows();
    catalog::OperatorContext operator_context = begin_operator(op, call);
    OperatorResults results(*this, op, call);
    invoke(op, rows, operator_context, results);
    rows = results.take();
    if (call.stage_observer != nullptr) {
      if (tables_) call.stage_observer->use_tables(tables_.get());
      call.stage_observer->rows_passed(stage_.name, op, traced, as_observed(rows, call));
      if (tables_) call.stage_observer->use_tables(nullptr);
    }
    count_operator(op, rows_in, results.emitted());
    if (call.stage_observer != nullptr && rows_in > 0) {
      call.stage_observer->operator_ran(stage_.name, stage_.operators[op].name, rows_in, rows.size());
    }
    op = results.next_operator();
  }
  if (cut_) {
    for (OperatorEffects& each : operator_effects_) each.forget_failed_rows();  // no `.on_error` precedes a cut
    return {.rows = std::move(rows), .routed = {}, .late = take_late(call)};
  }
  Produced produced;
  if (std::ranges::any_of(operator_effects_, [](const OperatorEffects& each) { return !each.failed_rows().empty(); })) hear_failures(call, produced);
  produced.late = take_late(call);
  if (stage_.is_table) divide_changes(stage_, rows, produced);
  if (!passed_by_.empty()) rows = with_passed_by(std::move(rows), call);
  counts_.rows_out += rows.size();
  if (call.stage_observer != nullptr && !rows.empty())
    call.stage_observer->stage_left(stage_.name, as_observed(rows, call));
  if (stage_.outputs_final && !rows.empty()) {
    Rows leaving = rows;
    leaving.types = nullptr;
    leaving.type = name_;
    counts_.outputs += leaving.size();
    effects_.add_rows(EffectKind::output, stage_.rank, count, 0, std::move(leaving));
  }
  if (!rows.empty() && !rows.keys->flags.empty()) rows = without_early_results(std::move(rows));
  produced.rows = std::move(rows);
  return produced;
}

std::vector<catalog::StateUsage> StageRunner::usage() const {
  std::vector<catalog::StateUsage> usage;
  for (const std::unique_ptr<catalog::Operator>& each : operators_) usage.push_back(each->usage());
  return usage;
}

void StageRunner::shrink_tables(const data::Epoch& epoch) {
  for (auto& [op, shrinker] : shrinkers_) shrinker.check(*stage_.operators[op].spec, operators_[op], rows_seen_, epoch);
}

const forecast::Calibration* StageRunner::calibration() const {
  for (const std::unique_ptr<catalog::Operator>& each : operators_) {
    if (const forecast::Calibration* calibration = each->calibration()) return calibration;
  }
  return nullptr;
}

void StageRunner::copy(const StageRunner& equal) {
  counts_ = equal.counts_;
  warned_ = equal.warned_;
  is_settled_ = equal.is_settled_;
  for (std::size_t op = 0; op < operators_.size(); ++op) {
    const catalog::OperatorSpec& spec = *stage_.operators[op].spec;
    const std::string state = saved(*equal.operators_[op]);
    state::SnapshotReader from(state, spec.state_version());
    operators_[op] = spec.make();
    const Result<void> loaded = operators_[op]->load(from);
    VARPULIS_ASSERT(loaded && from.at_end());
  }
}

bool StageRunner::stands_as(const StageRunner& equal) const {
  if (counts_ != equal.counts_) return false;
  for (std::size_t op = 0; op < operators_.size(); ++op) {
    if (saved(*operators_[op]) != saved(*equal.operators_[op])) return false;
  }
  return true;
}

void StageRunner::hear_failures(const StageCall& call, Produced& produced) {
  CollectedRows routed;
  std::vector<OperatorEffects>& effects = operator_effects_;
  for (std::size_t op = 0; op < effects.size(); ++op) {
    std::vector<std::pair<std::uint32_t, std::uint32_t>> failed;
    for (std::size_t later = op + 1; later < effects.size(); ++later) {
      failed.insert(failed.end(), effects[later].failed_rows().begin(), effects[later].failed_rows().end());
    }
    // An operator that runs others (`.fork`) also hears of failures among these alone.
    if (failed.empty() && effects[op].failed_rows().empty()) continue;
    std::ranges::sort(failed);
    failed.erase(std::ranges::unique(failed).begin(), failed.end());
    catalog::OperatorContext operator_context = context(op, call);
    operators_[op]->after_epoch(failed, operator_context, routed);
  }
  produced.routed = routed.take();
  for (OperatorEffects& each : effects) each.forget_failed_rows();
}

Rows StageRunner::take_late(const StageCall& call) {
  if (late_.empty()) return {};
  Rows rows = in_order(late_, call);
  late_.clear();
  return rows;
}

/// The final rows together with those that went past the operators.
Rows StageRunner::with_passed_by(Rows rows, const StageCall& call) {
  if (!rows.empty()) passed_by_.insert(passed_by_.begin(), std::move(rows));
  Rows all = in_order(passed_by_, call);
  passed_by_.clear();
  return all;
}

std::uint32_t StageRunner::enter(const Rows& rows, const StageCall& call) {
  if (resumes_at_) return *std::exchange(resumes_at_, std::nullopt);
  counts_.rows_in += rows.size();
  if (call.stage_observer != nullptr && !rows.empty())
    call.stage_observer->stage_entered(stage_.name, as_observed(rows, call));
  return 0;
}

void StageRunner::resume_at(std::uint32_t op, Rows late) {
  resumes_at_ = op;
  if (!late.empty()) late_.push_back(std::move(late));
}

std::vector<catalog::TimeStep> StageRunner::predict_closings(Rows& rows, catalog::TimeSteps steps,
                                                             const StageCall& call) {
  const std::uint32_t window = *cut_ - 1;
  cut_ = window;
  Produced before = advance(std::move(rows), steps, call);
  cut_ = window + 1;
  rows = std::move(before.rows);
  resume_at(window, std::move(before.late));
  catalog::OperatorContext operator_context = context(window, call);
  return operators_[window]->predict_closings(steps, rows, operator_context);
}

Produced StageRunner::advance(Rows rows, catalog::TimeSteps steps, const StageCall& call) {
  is_settled_ = rows.empty() && steps.empty();
  const std::uint32_t first = enter(rows, call);
  return run(
      first, std::move(rows), call,
      [&](std::size_t op, const Rows& current, catalog::OperatorContext& operator_context, catalog::Emitter& out) {
        if (current.empty() && !flags_[op].needs_time && (op > 0 || !call.has_foreign_rows())) return;
        operators_[op]->advance(steps, current, operator_context, out);
      });
}

Produced StageRunner::process_by_type(std::span<const catalog::RowsOfType> raw, const StageCall& call) {
  is_settled_ = false;
  std::uint64_t count = 0;
  for (const catalog::RowsOfType& each : raw) count += each.rows->size();
  counts_.rows_in += count;
  counts_.operators.front().first += count;
  rows_seen_ += count;
  std::vector<Rows> timed;
  std::vector<catalog::RowsOfType> by_type(raw.begin(), raw.end());
  if (shows_times_) {
    timed.reserve(raw.size());
    for (catalog::RowsOfType& each : by_type) each.rows = &timed.emplace_back(data::with_event_times(*each.rows));
  }
  return run(
      0, {}, call,
      [&](std::size_t op, const Rows& current, catalog::OperatorContext& operator_context, catalog::Emitter& out) {
        if (op == 0) operators_[op]->process_by_type(by_type, operator_context, out);
        else if (!current.empty()) operators_[op]->advance({}, current, operator_context, out);
      });
}

Produced StageRunner::advance_behind_first(Rows rows, const StageCall& call) {
  rows.type = name_;
  return run(
      1, std::move(rows), call,
      [&](std::size_t op, const Rows& current, catalog::OperatorContext& operator_context, catalog::Emitter& out) {
        if (!current.empty()) operators_[op]->advance({}, current, operator_context, out);
      });
}

Produced StageRunner::run_with(OperatorDriver& driver, Rows rows, const StageCall& call) {
  const std::uint32_t first = enter(rows, call);
  return run(first, std::move(rows), call,
             [&](std::uint32_t op, const Rows& current, catalog::OperatorContext& operator_context,
                 catalog::Emitter& out) { driver.run_operator(op, current, operator_context, out); });
}

Produced StageRunner::finish(Rows rows, const StageCall& call) {
  const std::uint32_t first = enter(rows, call);
  return run(
      first, std::move(rows), call,
      [&](std::size_t op, const Rows& current, catalog::OperatorContext& operator_context, catalog::Emitter& out) {
        if (!current.empty()) operators_[op]->process(current, operator_context, out);
        operators_[op]->finish(operator_context, out);
      });
}

Produced StageRunner::finish_operator(std::size_t finished, const StageCall& call) {
  return run(
      finished, {}, call,
      [&](std::size_t op, const Rows& current, catalog::OperatorContext& operator_context, catalog::Emitter& out) {
        if (op == finished) operators_[op]->finish(operator_context, out);
        else if (!current.empty()) operators_[op]->process(current, operator_context, out);
      });
}

void StageRunner::reject_late(const Rows& rows) {
  if (rows.empty()) return;
  counts_.rows_in += rows.size();
  OperatorEffects(*this, 0).late(rows);
}

}  // namespace varpulis::runtime
