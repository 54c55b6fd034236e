#include "runtime/tasks/region_merger.h"

#include "plan/key_routing.h"
#include "plan/time_marks.h"
#include "runtime/divide_rows.h"
#include "runtime/graph_tables.h"
#include "runtime/tasks/merge_results.h"

namespace varpulis::runtime {

RegionMerger::RegionMerger(GraphState& state, const plan::TaskRegion& region, ChainScheduler* steps,
                           std::uint32_t tasks)
    : state_(state), region_(region), batches_(state), steps_(steps), tasks_(tasks) {
  for (const plan::TaskStage& stage : region.stages) {
    std::vector<RemoteOperator*>& own = operators_.emplace_back();
    for (std::uint32_t op = 0; op < stage.operators; ++op) {
      auto remote = std::make_unique<RemoteOperator>(tasks);
      own.push_back(remote.get());
      state.stages[stage.rank].replace_operator(op, std::move(remote));
    }
    for (const plan::Input& input : state.plan->stages[stage.rank].inputs) read_by_tasks_.insert(input.type);
  }
  std::ranges::set_difference(state.plan->components[region.parent].tables, region.component.tables,
                              std::back_inserter(local_tables_));
  if (steps != nullptr) steps->leave_to_tasks(region.component.stages);
}

std::vector<RegionInput> RegionMerger::begin(EpochTask& task) {
  const bool is_last = task.epoch.positions == 0;
  events_ = std::max<std::uint32_t>(task.epoch.positions, 1);
  RegionInput common;
  common.front.resize(region_.front.size());
  for (const plan::TaskStage& stage : region_.stages) {
    state::SnapshotWriter time;
    if (is_last || steps_ != nullptr || state_.times[stage.rank].under_watermark()) state_.times[stage.rank].save(time);
    common.stages.push_back({.steps = {}, .time = time.take()});
  }
  std::vector<RegionInput> inputs(tasks_, common);
  may_fire_.assign(tasks_, steps_ != nullptr);
  if (is_last) return inputs;
  for (const std::uint32_t rank : region_.front) batches_.run_stage(rank, 0, nullptr, task);
  // The replay of a trace advances stream time itself.
  if (region_.is_traced()) divided_.raw = divide_rows(task.epoch, *state_.plan, region_.component, tasks_);
  else divided_ = batches_.divide(region_.component, tasks_, task);
  for (std::vector<data::Rows>& types : divided_.raw) {
    std::erase_if(
        types, [](const data::Rows& rows) { return rows.empty() || rows.type->starts_with(plan::time_mark_prefix); });
  }
  shares_ = EpochShares(divided_.raw, task.epoch.positions);
  add_rows(inputs, task);
  for (std::size_t s = 0; s < region_.stages.size() && steps_ == nullptr; ++s) add_steps(inputs, s);
  return inputs;
}

void RegionMerger::add_rows(std::vector<RegionInput>& inputs, EpochTask& task) const {
  for (std::size_t t = 0; t < tasks_; ++t) {
    std::ranges::copy_if(divided_.raw[t], std::back_inserter(inputs[t].raw),
                         [&](const data::Rows& rows) { return read_by_tasks_.contains(*rows.type); });
  }
  for (data::Rows& rows : undivided_rows(task.epoch, *state_.plan, region_.component)) {
    rows.type = std::make_shared<const std::string>(undivided_mark + *rows.type);
    for (RegionInput& input : inputs) input.raw.push_back(rows);
  }
  for (std::size_t f = 0; f < region_.front.size(); ++f) {
    const plan::Stage& stage = state_.plan->stages[region_.front[f]];
    const Produced* const produced = task.shards.front().produced.of(stage.rank);
    const auto is_produced = [&](std::string_view type) { return plan::produces(stage, type); };
    if (produced == nullptr || std::ranges::none_of(read_by_tasks_, is_produced)) continue;
    std::vector<Produced> divided = shares_.divide(*produced);
    for (std::size_t t = 0; t < tasks_; ++t) inputs[t].front[f] = std::move(divided[t]);
  }
}

/// Before this stream time, it does not matter at which of the other tasks' positions time advances.
EventTime RegionMerger::first_deadline(std::size_t s, std::size_t task) const {
  const plan::TaskStage& stage = region_.stages[s];
  EventTime first = EventTime::max();
  for (std::size_t op = 0; op < stage.operators; ++op) {
    const catalog::OperatorSpec& spec = *state_.plan->stages[stage.rank].operators[op].spec;
    // An expiry without a result is observable only by a row.
    const bool is_observable = spec.holds_rows() || stage.exchanges == catalog::StateScope::CrossKey::cancellation;
    if (!spec.needs_time() || !is_observable) continue;
    if (const auto& deadline = operators_[s][op]->of_task[task].deadline) first = std::min(first, deadline->time);
    if (!shares_.positions(task).empty()) first = std::min(first, spec.earliest_deadline(shares_.oldest(task)));
  }
  return first;
}

void RegionMerger::add_steps(std::vector<RegionInput>& inputs, std::size_t s) {
  const std::uint32_t rank = region_.stages[s].rank;
  if (!state_.stages[rank].follows_time()) return;
  std::vector<EventTime> deadlines(tasks_);
  for (std::size_t t = 0; t < tasks_; ++t) {
    deadlines[t] = first_deadline(s, t);
    if (deadlines[t] <= state_.times[rank].time()) may_fire_[t] = true;
  }
  std::vector<std::vector<catalog::TimeStep>> steps = shares_.thin(divided_.steps[rank], deadlines);
  for (std::size_t t = 0; t < tasks_; ++t) inputs[t].stages[s].steps = std::move(steps[t]);
}

bool RegionMerger::is_repeated(std::size_t s, std::size_t task) const {
  return task > 0 && std::ranges::binary_search(region_.component.division.copied, region_.stages[s].rank);
}

bool RegionMerger::fits(const RegionOutput& output, bool is_complete) const {
  if (!is_complete) return !output.waits_at || region_.find(*output.waits_at) != nullptr;
  if (output.stages.size() != region_.stages.size()) return false;
  for (std::size_t s = 0; s < region_.stages.size(); ++s) {
    const StageOutput& stage = output.stages[s];
    if (stage.operators.size() != operators_[s].size() ||
        stage.counts.operators.size() != state_.stages[region_.stages[s].rank].operator_count())
      return false;
  }
  if (!region_.is_traced() || events_ == 0) return true;
  return output.trace.frontiers.size() == steps_->traced_frontiers() && has_valid_moments(output, events_);
}

std::vector<RegionInput> RegionMerger::exchange(Outputs outputs) {
  std::vector<RegionInput> inputs(tasks_);
  if (!outputs.front()->waits_at) return inputs;
  const plan::TaskStage* const stage = region_.find(*outputs.front()->waits_at);
  std::vector<data::Rows> published(tasks_);
  std::ranges::transform(outputs, published.begin(), &RegionOutput::published);
  if (stage->exchanges == catalog::StateScope::CrossKey::expiry) {
    std::vector<data::Rows> latest = shares_.latest_foreign(published);
    for (std::size_t t = 0; t < tasks_; ++t) inputs[t].foreign.push_back(std::move(latest[t]));
    return inputs;
  }
  for (std::size_t from = 0; from < tasks_; ++from) {
    for (std::size_t to = 0; to < tasks_ && !published[from].empty(); ++to) {
      if (to != from) inputs[to].foreign.push_back(published[from]);
    }
  }
  return inputs;
}

void RegionMerger::complete(Outputs outputs, EpochTask& task) {
  for (std::uint32_t t = 0; t < tasks_; ++t) {
    for (std::size_t s = 0; s < region_.stages.size(); ++s) {
      if (is_repeated(s, t)) continue;
      StageOutput& stage = outputs[t]->stages[s];
      stage.effects.set_turns(t, stage.turns);
      task.together.append(std::move(stage.effects));
    }
  }
  const std::vector<std::uint32_t>& ranks = state_.plan->components[region_.parent].stages;
  for (const plan::TaskStage& stage : region_.stages) state_.stages[stage.rank].next_list() = 0;
  if (steps_ != nullptr) {
    if (task.epoch.positions == 0) steps_->end_input(task);
    if (region_.is_traced()) replay(outputs, task);
  } else if (task.epoch.positions > 0) {
    run_back(outputs, std::nullopt, task);
  } else {
    for (const std::uint32_t rank : ranks) state_.times[rank].end_input({task.epoch.clock.back()});
    run_back(outputs, FinishPass::deadlines, task);
    task.shards.front().produced.clear(ranks);
    for (const std::uint32_t rank : region_.front) batches_.finish_stage(rank, 0, false, FinishPass::remainder, task);
    run_back(outputs, FinishPass::remainder, task);
  }
  settle_tables(state_, local_tables_, 0, task.epoch);
  take_status(outputs);
  task.set_done(ranks);
  divided_ = {};
  events_ = 0;
}

Produced RegionMerger::merged(Outputs outputs, std::size_t s, Produced StageOutput::* member) {
  const plan::TaskStage& stage = region_.stages[s];
  StageRunner& runner = state_.stages[stage.rank];
  std::vector<const StageOutput*> of_stage(tasks_);
  std::ranges::transform(outputs, of_stage.begin(), [&](const RegionOutput* output) { return &output->stages[s]; });
  const bool is_ranked = stage.is_cut && runner.stage().operators[stage.operators - 1].spec->closes_keys_together();
  return merge_produced(of_stage, member, is_ranked, runner.next_list());
}

void RegionMerger::run_back(Outputs outputs, std::optional<FinishPass> pass, EpochTask& task) {
  for (std::size_t s = 0; s < region_.stages.size(); ++s) {
    const plan::TaskStage& stage = region_.stages[s];
    if (!stage.is_exported) continue;
    Produced rows = merged(outputs, s, pass == FinishPass::remainder ? &StageOutput::finished : &StageOutput::produced);
    if (stage.is_cut) rows = run_tail(stage, std::move(rows), pass, task);
    task.shards.front().produced.set(stage.rank, std::move(rows));
  }
  for (const std::uint32_t rank : region_.back) {
    if (pass) batches_.finish_stage(rank, 0, false, *pass, task);
    else batches_.run_stage(rank, 0, nullptr, task);
  }
}

Produced RegionMerger::run_tail(const plan::TaskStage& stage, Produced rows, std::optional<FinishPass> pass,
                                EpochTask& task) {
  StageRunner& runner = state_.stages[stage.rank];
  catalog::EvaluationContext evaluation = state_.evaluation(stage.rank, task.epoch);
  const StageCall call{.epoch = task.epoch,
                       .evaluation = evaluation,
                       .stage_observer = task.stage_observer,
                       .time = pass ? state_.times[stage.rank].time() : EventTime::min(),
                       .end_of_input = pass.has_value(),
                       .is_read = state_.is_read[stage.rank]};
  const std::vector<catalog::TimeStep> final_step = {{.position = 0, .time = call.time}};
  runner.resume_at(stage.operators, std::move(rows.late));
  Produced produced = pass == FinishPass::remainder
                          ? runner.finish(std::move(rows.rows), call)
                          : runner.advance(std::move(rows.rows), pass ? final_step : divided_.steps[stage.rank], call);
  task.shards.front().effects[stage.rank].append(runner.take_effects());
  return produced;
}

void RegionMerger::replay(Outputs outputs, EpochTask& task) {
  const auto import_rows = [&](Produced StageOutput::* member) {
    steps_->produced().clear(state_.plan->components[region_.parent].stages);
    for (std::size_t s = 0; s < region_.stages.size(); ++s) {
      if (region_.stages[s].is_exported) steps_->produced().set(region_.stages[s].rank, merged(outputs, s, member));
    }
  };
  ChainTrace trace = merge_traces(outputs, events_, *state_.plan);
  import_rows(&StageOutput::produced);
  steps_->replay(task, std::move(trace));
  if (task.epoch.positions > 0) return;
  import_rows(&StageOutput::finished);
  steps_->finish_stages(task, false);
}

void RegionMerger::take_status(Outputs outputs) {
  for (std::size_t s = 0; s < region_.stages.size(); ++s) {
    StageRunner& runner = state_.stages[region_.stages[s].rank];
    for (RemoteOperator* remote : operators_[s]) remote->lower_bound = EventTime::max();
    for (std::size_t t = 0; t < tasks_; ++t) {
      StageOutput& stage = outputs[t]->stages[s];
      if (!is_repeated(s, t)) runner.add(stage.counts);
      for (std::size_t op = 0; op < stage.operators.size(); ++op) {
        RemoteOperator& remote = *operators_[s][op];
        remote.lower_bound = std::min(remote.lower_bound, stage.operators[op].lower_bound);
        remote.of_task[t] = std::move(stage.operators[op]);
        if (is_repeated(s, t)) remote.of_task[t].usage = {.bytes = remote.of_task[t].usage.bytes};
      }
    }
  }
}

std::uint64_t RegionMerger::state_bytes(std::size_t task) const {
  std::uint64_t bytes = 0;
  for (const std::vector<RemoteOperator*>& stage : operators_) {
    for (const RemoteOperator* remote : stage) bytes += remote->of_task[task].usage.bytes;
  }
  return bytes;
}

}  // namespace varpulis::runtime
