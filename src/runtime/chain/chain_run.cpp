#include "runtime/chain/chain_run.h"

#include <algorithm>

#include "catalog/late_observer.h"
#include "catalog/sql_names.h"
#include "runtime/chain/operator_pass.h"

namespace varpulis::runtime {
namespace {

/// Whether the operator's lower bound changes and limits the time of a later operator.
bool delays_others(const ChainShard& chain, std::uint32_t rank, std::uint32_t op) {
  StageRunner& runner = chain.state.stage(chain.shard, rank);
  const std::span operators = runner.stage().operators;
  const auto needs_time = [](const catalog::BoundOperator& each) { return each.spec->needs_time(); };
  if (!operators[op].spec->holds_rows()) return false;
  if (!needs_time(operators[op]) && as_stepwise(runner.operator_at(op)) != nullptr) return false;
  return std::ranges::any_of(operators.subspan(op + 1), needs_time) ||
         std::ranges::any_of(chain.component.stages, [&](std::uint32_t other) {
           const StageRunner& reader = chain.state.stage(chain.shard, other);
           return reader.needs_time() && std::ranges::binary_search(reader.stage().upstream, rank);
         });
}

/// Whether a window may emit far more rows than it receives. A batch would hold all of them in memory at once.
bool may_multiply_rows(const catalog::BoundOperator& bound) {
  constexpr std::int64_t overlap_max = 16;
  if (const catalog::AlignedWindows* const aligned = bound.spec->aligned_windows())
    return aligned->empty.retained > 0 || aligned->grid.size / overlap_max > aligned->grid.slide;
  return bound.name == "window" && bound.spec->passes_event() && bound.spec->lineage().several;
}

/// Counts and outputs rows that have passed all operators.
Produced leave_stage(StageRunner& runner, data::Rows rows, const StageCall& call) {
  runner.resume_at(static_cast<std::uint32_t>(runner.operator_count()), {});
  return runner.process(std::move(rows), call);
}

class ChainRun {
 public:
  ChainRun(const ChainShard& chain, const EpochTask& task, std::span<const data::Rows* const> raw)
      : chain_(chain), task_(task), raw_(raw), timeline_(task.epoch.positions) {}

  void run() {
    chain_.produced.clear(chain_.component.stages);
    for (const std::uint32_t rank : chain_.component.stages) run_stage(rank);
    for (const std::uint32_t rank : chain_.component.stages) order_effects(rank);
  }

 private:
  struct StageRecord {
    data::Buffer<EventTime> time;     // by position, limited by the times of the stages that delay it
    std::deque<BoundHistory> bounds;  // of its operators that hold rows
    data::Rows output;
    std::vector<Moment> moment_of_output;  // by row of the batch
    std::vector<Moment> moment_of_list;
  };

  [[nodiscard]] StageRunner& runner_of(std::uint32_t rank) const { return chain_.state.stage(chain_.shard, rank); }
  [[nodiscard]] catalog::ShardNotes* notes_of(std::uint32_t rank) const {
    return chain_.notes == nullptr ? nullptr : &(*chain_.notes)[rank];
  }

  void run_stage(std::uint32_t rank) {
    StageRunner& runner = runner_of(rank);
    catalog::EvaluationContext evaluation = chain_.state.evaluation(rank, task_.epoch);
    const StageCall call{.epoch = task_.epoch, .evaluation = evaluation, .notes = notes_of(rank), .wave = 0};
    OperatorClock clock = observe_time(rank);
    MomentRows current = collect(rank, evaluation);
    if (chain_.times[rank]->under_watermark()) reject_late(rank, current, evaluation);
    runner.count_input(current.rows.size());
    note_lists(rank, current);
    std::vector<MomentRows> results;
    for (std::uint32_t op = 0; op < runner.operator_count(); ++op) {
      OperatorPass::Setup setup{.op = op, .clock = clock, .one_by_one = chain_.component.one_by_one};
      if (runner.stage().operators[op].spec->holds_rows()) {
        BoundHistory& bounds = stages_[rank].bounds.emplace_back();
        if (delays_others(chain_, rank, op)) setup.bounds = &bounds;
        bounds.initial = setup.bounds == nullptr ? EventTime::max() : runner.operator_at(op).output_time_lower_bound();
        clock.own_stage.add(bounds);
      }
      const std::uint32_t lists_before = runner.next_list();
      OperatorPass pass(runner, call, timeline_, current, std::move(setup));
      current = pass.run();
      if (runner.next_list() > lists_before) note_lists(rank, current);
      for (MomentRows& each : pass.passed_by()) note_lists(rank, results.emplace_back(std::move(each)));
    }
    if (!current.rows.empty()) results.insert(results.begin(), std::move(current));
    leave(rank, merge(std::move(results)), call);
  }

  /// Moves the stage's time to the end of the epoch. The result is valid until the next call.
  OperatorClock observe_time(std::uint32_t rank) {
    StageTime& own = *chain_.times[rank];
    const std::uint32_t positions = task_.epoch.positions;
    steps_.assign(1, {.position = 0, .time = own.time(), .inferred = own.inferred()});
    own.observe(task_.arrivals, task_.raw.events_of(chain_.state.raw_types.timing(rank)), 0, positions, steps_);
    data::Buffer<EventTime>& time = stages_[rank].time;
    time.resize(positions);
    std::size_t step = 0;
    for (std::uint32_t p = 0; p < positions; ++p) {
      while (step + 1 < steps_.size() && steps_[step + 1].position <= p) ++step;
      time[p] = steps_[step].time;
    }
    OperatorClock clock{.time = {time.data(), time.size()}, .steps = steps_};
    if (!runner_of(rank).needs_time()) return clock;
    for (const std::uint32_t producer : runner_of(rank).stage().upstream) {
      const StageRecord& from = stages_[producer];
      if (from.bounds.empty()) continue;
      for (const BoundHistory& bounds : from.bounds) clock.upstream.add(bounds);
      for (std::uint32_t p = 0; p < positions; ++p) time[p] = std::min(time[p], from.time[p]);
    }
    return clock;
  }

  /// Collects from each producer separately, which keeps its batch and so the moments of its rows.
  MomentRows collect(std::uint32_t rank, catalog::EvaluationContext& evaluation) {
    StageRunner& runner = runner_of(rank);
    std::vector<MomentRows> parts;
    const auto add = [&](std::span<const data::Rows* const> raw, auto moment_of) {
      data::Rows rows = runner.collect_input(raw, chain_.state.plan->stages, chain_.produced, evaluation,
                                             MergeOrder::production, chain_.notes);
      if (rows.empty()) return;
      std::vector<Moment> moments(rows.size());
      for (std::size_t i = 0; i < moments.size(); ++i) moments[i] = moment_of(rows, i);
      parts.push_back({.rows = std::move(rows), .moments = std::move(moments)});
    };
    add(raw_, [](const data::Rows& rows, std::size_t i) { return rows.position(i); });
    for (const std::uint32_t producer : runner.stage().upstream) {
      const StageRecord& from = stages_[producer];
      if (from.output.empty()) continue;
      chain_.produced.at(producer).rows = from.output;
      add({}, [&](const data::Rows& rows, std::size_t i) { return from.moment_of_output[rows.row(i)]; });
      chain_.produced.set(producer, {});
    }
    const bool is_merged = parts.size() > 1;
    MomentRows all = merge(std::move(parts));
    if (is_merged) restart_lists(rank, all.rows);
    return all;
  }

  /// By moment, then by list. No part is empty.
  [[nodiscard]] MomentRows merge(std::vector<MomentRows> parts) const {
    if (parts.empty()) return {};
    if (parts.size() == 1) return std::move(parts.front());
    std::vector<data::Rows> chunks;
    std::vector<data::RowReference> order;
    for (std::uint32_t c = 0; c < parts.size(); ++c) {
      chunks.push_back(std::move(parts[c].rows));
      for (std::uint32_t i = 0; i < chunks[c].size(); ++i) order.push_back({.chunk = c, .index = i});
    }
    const auto moment_of = [&](data::RowReference row) { return parts[row.chunk].moments[row.index]; };
    std::ranges::stable_sort(order, {}, [&](data::RowReference row) {
      return std::make_pair(timeline_.index(moment_of(row)), chunks[row.chunk].list(row.index));
    });
    MomentRows all{.rows = data::pick_rows(chunks, order), .moments = std::vector<Moment>(order.size())};
    std::ranges::transform(order, all.moments.begin(), moment_of);
    return all;
  }

  /// Operators expect ascending list numbers.
  void restart_lists(std::uint32_t rank, data::Rows& rows) const {
    auto keys = std::make_shared<data::Keys>(*rows.keys);
    catalog::ShardNotes* const notes = notes_of(rank);
    std::uint32_t& next = runner_of(rank).next_list();
    for (std::uint32_t& list : keys->list) {
      if (notes != nullptr) notes->inherit(next, list);
      list = next++;
    }
    rows.keys = std::move(keys);
  }

  void reject_late(std::uint32_t rank, MomentRows& input, const catalog::EvaluationContext& evaluation) {
    const data::Buffer<EventTime>& watermarks = stages_[rank].time;
    data::Bitmap late(input.rows.size(), false);
    std::size_t kept = 0;
    for (std::size_t i = 0; i < input.rows.size(); ++i) {
      const EventTime watermark = watermarks[input.rows.position(i)];
      if (!chain_.times[rank]->is_late(input.rows.time(i), watermark)) {
        input.moments[kept++] = input.moments[i];
        continue;
      }
      if (evaluation.late_observer != nullptr)
        evaluation.late_observer->late(evaluation.stream, input.rows, i, watermark);
      late.set(i);
    }
    if (kept == input.rows.size()) return;
    runner_of(rank).reject_late(input.rows.where(late));
    late.invert();
    input.rows = input.rows.where(late);
    input.moments.resize(kept);
  }

  void leave(std::uint32_t rank, MomentRows result, const StageCall& call) {
    StageRecord& record = stages_[rank];
    if (!result.rows.empty()) record.moment_of_output.resize(result.rows.batch->rows);
    for (std::size_t i = 0; i < result.moments.size(); ++i)
      record.moment_of_output[result.rows.row(i)] = result.moments[i];
    record.output = leave_stage(runner_of(rank), std::move(result.rows), call).rows;
  }

  void note_lists(std::uint32_t rank, const MomentRows& made) {
    std::vector<Moment>& moments = stages_[rank].moment_of_list;
    moments.resize(runner_of(rank).next_list());
    for (std::size_t i = 0; i < made.moments.size(); ++i) {
      if (made.rows.list(i) < moments.size()) moments[made.rows.list(i)] = made.moments[i];
    }
  }

  /// List numbers order the effects of one stage and deadline. They were assigned operator by operator, and have to
  /// ascend moment by moment.
  void order_effects(std::uint32_t rank) {
    EffectBuffer& effects = runner_of(rank).pending_effects();
    if (effects.is_one_batch()) return;
    const std::vector<Moment>& moments = stages_[rank].moment_of_list;
    std::vector<std::uint32_t> next(timeline_.moments().size(), 0), numbers(moments.size(), 0);
    for (std::size_t list = first_list; list < moments.size(); ++list) ++next[timeline_.index(moments[list])];
    std::uint32_t total = first_list;
    for (std::uint32_t& each : next) total += std::exchange(each, total);
    for (std::size_t list = first_list; list < moments.size(); ++list)
      numbers[list] = next[timeline_.index(moments[list])]++;
    effects.renumber_lists(numbers);
    catalog::ShardNotes* const notes = notes_of(rank);
    if (notes == nullptr || notes->turns.empty()) return;
    std::vector<catalog::ShardNotes::Turn> turns(numbers.size());
    for (std::size_t list = 0; list < notes->turns.size(); ++list) turns[numbers[list]] = std::move(notes->turns[list]);
    notes->turns = std::move(turns);
  }

  const ChainShard& chain_;
  const EpochTask& task_;
  std::span<const data::Rows* const> raw_;
  Timeline timeline_;
  std::map<std::uint32_t, StageRecord> stages_;  // by rank
  std::vector<catalog::TimeStep> steps_;         // of the running stage
};

bool can_chain_stage(const ChainShard& chain, std::uint32_t rank) {
  StageRunner& runner = chain.state.stage(chain.shard, rank);
  const plan::Stage& stage = runner.stage();
  const auto& event_time = stage.settings.event_time;
  if (event_time && (!stage.upstream.empty() || !event_time->late_to.empty() || event_time->per_key > 0)) return false;
  for (std::uint32_t op = 0; op < stage.operators.size(); ++op) {
    if (stage.operators[op].name == "fork" || stage.operators[op].name == "on_error") return false;
    if (stage.operators[op].name == catalog::sql_reorder_name) return false;
    if (may_multiply_rows(stage.operators[op])) return false;
    // Its lower bound would cost a call per row, whereas stepping takes all rows between two deadlines at once.
    if (!chain.component.one_by_one && delays_others(chain, rank, op) && as_stepwise(runner.operator_at(op)) == nullptr)
      return false;
  }
  return true;
}

bool has_stepwise_operator(const ChainShard& chain) {
  for (const std::uint32_t rank : chain.component.stages) {
    StageRunner& runner = chain.state.stage(chain.shard, rank);
    for (std::size_t op = 0; op < runner.operator_count(); ++op) {
      if (as_stepwise(runner.operator_at(op)) != nullptr) return true;
    }
  }
  return false;
}

}  // namespace

bool can_run_chain(const ChainShard& chain) {
  // Every timed operator would still be called per position, so collecting its results would only add copies.
  if (chain.component.one_by_one && !has_stepwise_operator(chain)) return false;
  return chain.component.timers.empty() &&
         std::ranges::all_of(chain.component.stages, [&](std::uint32_t rank) { return can_chain_stage(chain, rank); });
}

void run_chain(const ChainShard& chain, const EpochTask& task, std::span<const data::Rows* const> raw) {
  ChainRun(chain, task, raw).run();
}

bool can_batch_last_rows(StageRunner& runner) {
  std::size_t windows = 0;
  for (std::size_t op = 0; op < runner.operator_count(); ++op) {
    if (may_multiply_rows(runner.stage().operators[op])) return false;
    const catalog::StateScope scope = runner.stage().operators[op].spec->state_scope();
    if (as_stepwise(runner.operator_at(op)) != nullptr) ++windows;
    else if (scope.rows != catalog::StateScope::Rows::none || !scope.keeps_lists) return false;
  }
  return windows <= 1;
}

Produced run_last_rows(StageRunner& runner, StageTime& time, data::Rows rows, const StageCall& call) {
  Timeline timeline(static_cast<std::uint32_t>(rows.size()));  // each row takes the place of an event
  std::vector<EventTime> times(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    time.raise(rows.time(i));
    times[i] = time.time();
  }
  const catalog::TimeStep start{.position = 0, .time = times.front(), .inferred = time.inferred()};
  const OperatorClock clock{.time = times, .steps = {&start, 1}};
  runner.count_input(rows.size());
  MomentRows current{.rows = std::move(rows), .moments = {timeline.moments().begin(), timeline.moments().end()}};
  for (std::uint32_t op = 0; op < runner.operator_count(); ++op)
    current = OperatorPass(runner, call, timeline, current, {.op = op, .clock = clock}).run();
  return leave_stage(runner, std::move(current.rows), call);
}

}  // namespace varpulis::runtime
