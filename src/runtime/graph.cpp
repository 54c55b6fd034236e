#include "runtime/graph.h"

#include <algorithm>

#include "base/assert.h"
#include "plan/division.h"
#include "plan/time_marks.h"
#include "runtime/arrival_order.h"
#include "runtime/budget_pools.h"
#include "runtime/graph_tables.h"
#include "runtime/prefilter.h"
#include "runtime/stage_groups.h"

namespace varpulis::runtime {

Graph::Graph(std::shared_ptr<const plan::Plan> plan, const GraphOptions& options, std::unique_ptr<TaskSet> tasks)
    : state_(std::move(plan), options),
      batch_scheduler_(state_),
      component_of_(state_.stages.size()),
      tasks_(std::move(tasks)),
      field_checker_(plan::field_checks(*state_.plan), state_.raw_types),
      notices_(*state_.plan, state_.raw_types, field_checker_.checks()),
      clock_jump_(*state_.plan),
      peaks_(*state_.plan, options.state_max) {
  for (const plan::Component& component : state_.plan->components) {
    for (const std::uint32_t rank : component.stages)
      component_of_[rank] = static_cast<std::uint32_t>(chain_schedulers_.size());
    const bool steps = component.stepped || options.step_everything;
    needs_arrival_times_ = needs_arrival_times_ || steps;
    chain_schedulers_.emplace_back();
  }
  needs_arrival_times_ = needs_arrival_times_ || std::ranges::any_of(state_.times, &StageTime::under_watermark);
  for (std::uint32_t rank = 0; rank < state_.stages.size() && state_.plan->timers.empty(); ++rank) {
    if (state_.stages[rank].may_accept_unmerged_inputs() && !runs_in_tasks(rank, 0)) unmerged_stages_.push_back(rank);
  }
  for (std::size_t c = 0; c < chain_schedulers_.size(); ++c) shards_.push_back(shards_wanted(c));
  arrange();
  if (tasks_) tasks_->attach(state_, chain_schedulers_);
  pool_budget(state_, [this](std::uint32_t rank, std::size_t op) { return !runs_in_tasks(rank, op); });
}

bool Graph::runs_in_tasks(std::uint32_t rank, std::size_t op) const {
  const plan::TaskRegion* const region = region_of(rank);
  const plan::TaskStage* const stage = region == nullptr ? nullptr : region->find(rank);
  return stage != nullptr && op < stage->operators;
}

const plan::Division& Graph::division_of(std::uint32_t rank) const {
  const plan::TaskRegion* const region = region_of(rank);
  return (region == nullptr ? state_.plan->components[component_of_[rank]] : region->component).division;
}

bool Graph::is_copied(std::uint32_t rank) const {
  return state_.plan->stages[rank].is_table && std::ranges::binary_search(division_of(rank).copied, rank);
}

std::uint32_t Graph::shards_wanted(std::size_t component) const {
  if (state_.options.step_everything || !state_.plan->components[component].division.possible) return 1;
  const plan::Component& own = state_.plan->components[component];
  // An explicit memory limit applies to all keys together, and no shard knows which state is the oldest.
  const auto evicts = [&](std::uint32_t rank) {
    return std::ranges::any_of(state_.plan->stages[rank].operators, [](const catalog::BoundOperator& each) {
      return each.spec->pattern() != nullptr || each.spec->budget_shares() > 0;
    });
  };
  if (state_.options.state_max != UINT64_MAX && std::ranges::any_of(own.stages, evicts)) return 1;
  const plan::Division& division = own.division;
  const std::size_t workers = division.wanted ? std::max(state_.options.workers, state_.options.cores) : state_.options.workers;
  // Many streams keep the threads busy as they are; divided, each would be visited once for every thread.
  if (!division.wanted && workers <= plan::workers_kept_busy(*state_.plan)) return 1;
  return static_cast<std::uint32_t>(std::clamp<std::size_t>(workers, 1, division.shards_max.value_or(shards_limit)));
}

void Graph::group_stages() {
  std::vector<std::uint32_t> whole;  // stages that take an epoch as a whole and with all its rows
  for (std::uint32_t rank = 0; rank < state_.stages.size(); ++rank) {
    if (region_of(rank) != nullptr || plan::has_time_marks(state_.plan->stages[rank])) continue;
    if (state_.stages[rank].lacks_history()) continue;  // its results differ from those of a stream that looks alike
    if (!state_.plan->components[component_of_[rank]].tables.empty()) continue;
    if (state_.plan->fast_paths && !is_stepped(component_of_[rank]) && shards_[component_of_[rank]] == 1)
      whole.push_back(rank);
  }
  groups_ = make_stage_groups(state_, whole);
}

void Graph::arrange() {
  workers_.reset();
  used_.clear();
  group_stages();
  shards_most_ = 1;
  for (const std::uint32_t shards : shards_) shards_most_ = std::max(shards_most_, shards);
  state_.further.clear();
  for (std::uint32_t shard = 1; shard < shards_most_; ++shard) {
    std::deque<StageRunner>& stages = state_.further.emplace_back();
    const auto prefilter = state_.options.prefilter ? state_.options.prefilter->for_other_rows() : nullptr;
    for (const plan::Stage& stage : state_.plan->stages) stages.emplace_back(stage, prefilter);
    link_tables(state_, shard);
  }
  for (std::size_t c = 0; c < shards_.size(); ++c) {
    chain_schedulers_[c].clear();
    chain_schedulers_[c].reserve(shards_[c]);
    for (std::uint32_t shard = 0; is_stepped(c) && shard < shards_[c]; ++shard)
      chain_schedulers_[c].emplace_back(state_, state_.plan->components[c], shard);
  }
  std::vector<WorkerPlan> workers = plan_workers(*state_.plan, shards_, state_.options);
  if (workers.size() < 2) return;
  workers_ = std::make_unique<WorkerThreads>(*state_.plan, std::move(workers), [this](ShardOfStage stage, EpochTask& task) { run_stage(stage, task); });
}

std::span<const std::string> Graph::notes() const {
  if (!workers_) return {};
  return workers_->notes();
}

std::optional<ChainScheduler::Holder> Graph::held_back_by(std::uint32_t rank) {
  std::optional<ChainScheduler::Holder> slowest;
  for (ChainScheduler& shard : chain_schedulers_[component_of_[rank]]) {
    const std::optional<ChainScheduler::Holder> holder = shard.held_back_by(rank, clock_);
    if (holder && (!slowest || std::tie(holder->time, holder->rank) < std::tie(slowest->time, slowest->rank)))
      slowest = holder;
  }
  return slowest;
}

StageRunner::Counts Graph::counts(std::uint32_t rank) const {
  StageRunner::Counts counts = synced().stages[rank].counts();
  for (std::uint32_t shard = 1; shard < shards_[component_of_[rank]] && !is_copied(rank); ++shard)
    counts += state_.stage(shard, rank).counts();
  return counts;
}

std::vector<catalog::StateUsage> Graph::usage(std::uint32_t rank) const {
  std::vector<catalog::StateUsage> usage = synced().stages[rank].usage();
  for (std::uint32_t shard = 1; shard < shards_[component_of_[rank]]; ++shard) {
    const std::vector<catalog::StateUsage> more = state_.stage(shard, rank).usage();
    for (std::size_t op = 0; op < usage.size(); ++op)
      usage[op] += is_copied(rank) ? catalog::StateUsage{.bytes = more[op].bytes} : more[op];
  }
  return usage;
}

void Graph::sample_stage(ShardOfStage stage, EpochTask& task) const {
  const StageRunner& runner = state_.stage(stage.shard, stage.rank);
  std::uint64_t bytes = 0;
  for (std::size_t op = 0; op < runner.operator_count(); ++op) bytes += runner.operator_at(op).usage().bytes;
  task.state_bytes[stage.shard * state_.stages.size() + stage.rank] = bytes;
}

void Graph::sample_stages(EpochTask& task) const {
  task.state_bytes.resize(shards_most_ * state_.stages.size());
  // Not synced(), which would copy the state of each group to its stages. Groups fill in their own entries.
  for (std::uint32_t rank = 0; rank < state_.stages.size(); ++rank) {
    for (std::uint32_t shard = 0; shard < shards_[component_of_[rank]]; ++shard)
      sample_stage({.rank = rank, .shard = shard}, task);
  }
}

void Graph::run_stage(ShardOfStage stage, EpochTask& task) {
  const std::uint32_t component = component_of_[stage.rank];
  if (task.is_done(stage.rank)) return;
  const DividedInput* const divided = shards_[component] > 1 ? &task.divided[component] : nullptr;
  // Worker threads sample their own stages, so that a sample does not drain the epochs in flight.
  const bool samples = !task.state_bytes.empty() && task.owned != nullptr;
  if (stage.publishes) {
    batch_scheduler_.publish_input(stage.rank, stage.shard, task.divided[component], task);
  } else if (chain_schedulers_[component].empty()) {
    if (samples) sample_stage(stage, task);
    batch_scheduler_.run_stage(stage.rank, stage.shard, divided, task);
    state_.stage(stage.shard, stage.rank).shrink_tables(task.epoch);
    if (const plan::Component& own = state_.plan->components[component]; own.stages.back() == stage.rank)
      settle_tables(state_, own.tables, stage.shard, task.epoch);
  } else if (state_.plan->components[component].stages.front() == stage.rank) {
    if (samples) {
      for (const std::uint32_t rank : state_.plan->components[component].stages)
        sample_stage({.rank = rank, .shard = stage.shard}, task);
    }
    chain_schedulers_[component][stage.shard].run(task, divided);
    settle_tables(state_, state_.plan->components[component].tables, stage.shard, task.epoch);
    for (const std::uint32_t rank : state_.plan->components[component].stages)
      state_.stage(stage.shard, rank).shrink_tables(task.epoch);
  }
}

void Graph::run_stages(EpochTask& task) {
  constexpr std::size_t parallel_visits_min = 4096;  // events times stages; fewer cost less than waking a thread
  if (state_.options.parallel_for && shards_most_ == 1 && task.stage_observer == nullptr &&
      state_.plan->tables.empty() && task.epoch.positions * state_.stages.size() >= parallel_visits_min)
    return run_stages_in_parallel(task);
  for (std::uint32_t rank = 0; rank < state_.stages.size(); ++rank) {
    const std::uint32_t shards = shards_[component_of_[rank]];
    if (shards > 1 && task.divided[component_of_[rank]].exchanged.contains(rank)) {
      for (std::uint32_t shard = 0; shard < shards; ++shard)
        run_stage({.rank = rank, .shard = shard, .publishes = true}, task);
    }
    for (std::uint32_t shard = 0; shard < shards; ++shard) run_stage({.rank = rank, .shard = shard}, task);
  }
}

void Graph::run_stages_in_parallel(EpochTask& task) {
  const std::vector<plan::Stage>& stages = state_.plan->stages;
  // Stages are sorted by depth, so long ranges of them read only from earlier ranges.
  for (std::size_t begin = 0; begin < stages.size();) {
    std::size_t end = begin + 1;
    while (end < stages.size() && (stages[end].upstream.empty() || stages[end].upstream.back() < begin)) ++end;
    state_.options.parallel_for(end - begin, [&](std::size_t i) { run_stage({.rank = stages[begin + i].rank}, task); });
    begin = end;
  }
}

void Graph::prepare(EpochTask& task) {
  notices_.look(task.epoch, task.raw, task.together);
  field_checker_.look(task.epoch, task.raw, task.together);
  clock_jump_.look(task.epoch, task.together);
  const bool is_idle = !workers_ || workers_->in_flight() == 0;
  for (const std::unique_ptr<StageGroup>& group : groups_) group->run(task, is_idle);
  if (task.epoch.in_order) {
    for (const std::uint32_t rank : unmerged_stages_) {
      if (task.is_done(rank)) continue;
      task.in_order = true;
      task.ranks.expect(task.raw.of(state_.raw_types.read_by(rank)));
    }
  }
  if (task.in_order) {
    task.ranks.find(task.epoch.positions);
    task.pauses.find(task.epoch, state_.options.idle_timeout);
  }
  if (shards_most_ > 1) task.divided.resize(chain_schedulers_.size());
  for (std::size_t c = 0; c < chain_schedulers_.size(); ++c) {
    const plan::Component& component = state_.plan->components[c];
    if (chain_schedulers_[c].empty() && !component.timers.empty()) batch_scheduler_.add_ticks(component, task);
    if (shards_[c] > 1) task.divided[c] = batch_scheduler_.divide(component, shards_[c], task);
  }
}

void Graph::deliver(EpochTask& task, EffectSink& sink) {
  for (const std::unique_ptr<StageGroup>& group : groups_) group->complete(task);
  if (!task.state_bytes.empty()) peaks_.record(task.state_bytes, sink);
  EffectBuffer all = std::move(task.together);
  for (std::uint32_t number = 0; number < task.shards.size(); ++number) {
    ShardWork& shard = task.shards[number];
    for (std::size_t rank = 0; rank < shard.effects.size(); ++rank) {
      EffectBuffer& effects = shard.effects[rank];
      if (effects.empty() || (number > 0 && is_copied(static_cast<std::uint32_t>(rank)))) continue;
      if (shards_[component_of_[rank]] > 1) effects.set_turns(number, shard.notes[rank].turns);
      all.append(std::move(effects));
    }
  }
  all.flush(std::max<std::uint32_t>(task.epoch.positions, 1), sink, warnings_);
  if (task.epoch.positions == 0) {  // the end of the input
    field_checker_.finish(all);
    all.flush(1, sink, warnings_);
  }
  sink.end_epoch(task.epoch.first_position + task.epoch.positions);
}

void Graph::run(const data::Epoch& epoch, EffectSink& sink, StageObserver* stage_observer) {
  if (tasks_ && !tasks_->check()) return;
  VARPULIS_ASSERT(epoch.first_position == next_position_);
  if (epoch.positions == 0) return;
  if (const auto ordered = with_arrival_order(*state_.plan, epoch)) return run(*ordered, sink, stage_observer);
  state_.timers.start({epoch.clock[0]});
  next_position_ += epoch.positions;
  ticks_ += epoch.ticks;
  clock_ = EventTime{epoch.clock.back()};
  if (time_parser_ != epoch.time_parser) time_parser_ = epoch.time_parser;
  ends_with_tick_ = epoch.type_of_position.back() == data::Epoch::no_type;
  const bool samples = peaks_.schedule(epoch);
  if (!workers_) {
    EpochTask task(epoch, state_.raw_types, state_.stages.size(), shards_most_, needs_arrival_times_, stage_observer, std::move(used_));
    if (samples) sample_stages(task);
    prepare(task);
    if (tasks_ && !tasks_->run(task)) {
      // The epoch has no outputs, so it must not count as processed.
      next_position_ -= epoch.positions;
      ticks_ -= epoch.ticks;
      return;
    }
    run_stages(task);
    deliver(task, sink);
    used_ = std::move(task.shards);
    for (ShardWork& each : used_) each.clear();
    return;
  }
  const auto must_wait = [&] {
    return workers_->in_flight() == WorkerThreads::epochs_in_flight_max ||
           workers_->positions_in_flight() + epoch.positions > state_.positions_in_flight_max;
  };
  while (std::unique_ptr<EpochTask> done = workers_->take_done(must_wait())) deliver(*done, sink);
  auto task = std::make_unique<EpochTask>(std::make_unique<const data::Epoch>(epoch), state_.raw_types, state_.stages.size(), shards_most_, needs_arrival_times_);
  if (samples) task->state_bytes.resize(shards_most_ * state_.stages.size());
  prepare(*task);
  workers_->submit(std::move(task));
}

void Graph::drain(EffectSink& sink) {
  if (!workers_) return;
  while (std::unique_ptr<EpochTask> done = workers_->take_done(true)) deliver(*done, sink);
}

void Graph::finish(EffectSink& sink, StageObserver* stage_observer) {
  drain(sink);
  if (next_position_ == 0) return;
  // What ends stands at the position after the last event; its clock is the last one.
  data::Epoch last;
  last.first_position = next_position_;
  last.clock.push_back(clock_.ns);
  last.time_parser = time_parser_;
  EpochTask task(last, state_.raw_types, state_.stages.size(), shards_most_, false, stage_observer);
  sample_stages(task);
  for (const std::unique_ptr<StageGroup>& group : groups_) group->finish(task);
  if (tasks_ && !tasks_->run(task)) return;
  for (std::size_t c = 0; c < chain_schedulers_.size(); ++c) {
    if (task.is_done(state_.plan->components[c].stages.front())) continue;
    if (is_stepped(c)) ChainScheduler::finish(chain_schedulers_[c], task);
    else batch_scheduler_.finish(state_.plan->components[c], shards_[c], task);
  }
  deliver(task, sink);
}

const GraphState& Graph::synced() const {
  for (const std::unique_ptr<StageGroup>& group : groups_) group->sync();
  return state_;
}

}  // namespace varpulis::runtime
