#include "runtime/tasks/region_runner.h"
#include "runtime/graph_tables.h"

#include <algorithm>

namespace varpulis::runtime {

RegionRunner::RegionRunner(GraphState& state, const plan::TaskRegion& region)
    : state_(state), region_(region), batches_(state), next_stage_(region.stages.size()) {
  for (const plan::TaskStage& stage : region.stages) {
    if (!stage.is_cut) continue;
    state.stages[stage.rank].cut_after(stage.operators);
    state.is_read[stage.rank] = true;
  }
  if (region.component.stepped) steps_.emplace(state, region.component, 0);
}

Result<void> RegionRunner::take_input(RegionInput input, EpochTask& task) {
  if (input.stages.size() != region_.stages.size() || input.front.size() != region_.front.size())
    return corrupt_task_message("its streams are not those of the program");
  input_ = {};
  if (!region_.component.tables.empty()) {
    input_.division = &region_.component.division;
    std::erase_if(input.raw, [this](const data::Rows& rows) {
      if (!rows.type || !rows.type->starts_with(undivided_mark)) return false;
      input_.whole.emplace_back(rows).type = std::make_shared<const std::string>(rows.type->substr(1));
      return true;
    });
  }
  input_.raw.push_back(std::move(input.raw));
  input_.steps.resize(region_.stages.back().rank + std::size_t{1});
  for (std::size_t f = 0; f < input.front.size(); ++f)
    task.shards.front().produced.set(region_.front[f], std::move(input.front[f]));
  for (std::size_t s = 0; s < input.stages.size(); ++s) {
    const std::uint32_t rank = region_.stages[s].rank;
    input_.steps[rank] = std::move(input.stages[s].steps);
    if (input.stages[s].time.empty()) continue;
    state::SnapshotReader time(input.stages[s].time, StageTime::saved_version);
    if (!state_.times[rank].load(time)) return corrupt_task_message("a stream time cannot be decoded");
    input_.times.emplace(rank, state_.times[rank]);
  }
  return {};
}

Result<RegionOutput> RegionRunner::begin(RegionInput input, EpochTask& task) {
  VARPULIS_CHECK(take_input(std::move(input), task));
  outputs_.assign(region_.stages.size(), {});
  next_stage_ = 0;
  const bool is_last = task.epoch.positions == 0;
  if (steps_) run_chain(task);
  else if (is_last) finish_stages(task);
  else return run_stages(task);
  next_stage_ = region_.stages.size();
  return RegionOutput();
}

RegionOutput RegionRunner::resume(RegionInput input, EpochTask& task) {
  if (next_stage_ == region_.stages.size()) return {};
  const std::uint32_t rank = region_.stages[next_stage_].rank;
  for (data::Rows& rows : input.foreign) input_.exchanged[rank].push_back({.rows = {}, .for_others = std::move(rows)});
  batches_.run_stage(rank, 0, &input_, task);
  ++next_stage_;
  return run_stages(task);
}

RegionOutput RegionRunner::run_stages(EpochTask& task) {
  RegionOutput output;
  for (; next_stage_ < region_.stages.size(); ++next_stage_) {
    const plan::TaskStage& stage = region_.stages[next_stage_];
    if (std::ranges::binary_search(region_.component.division.exchanging, stage.rank)) {
      output.waits_at = stage.rank;
      output.published = publish(stage, task);
      return output;
    }
    batches_.run_stage(stage.rank, 0, &input_, task);
  }
  export_rows(task.shards.front().produced, &StageOutput::produced);
  return output;
}

data::Rows RegionRunner::publish(const plan::TaskStage& stage, EpochTask& task) {
  ExchangedInput& own = input_.exchanged[stage.rank].emplace_back();
  batches_.publish_input(stage.rank, 0, input_, task);
  if (stage.exchanges == catalog::StateScope::CrossKey::expiry) return without_fields(own.for_others);
  if (stage.exchanges != catalog::StateScope::CrossKey::closing) return own.for_others;
  catalog::EvaluationContext evaluation = state_.evaluation(stage.rank, task.epoch);
  const StageCall call{.epoch = task.epoch, .evaluation = evaluation, .notes = &task.shards.front().notes[stage.rank]};
  return rows_of_steps(state_.stages[stage.rank].predict_closings(own.rows, input_.steps[stage.rank], call));
}

void RegionRunner::finish_stages(EpochTask& last) {
  const std::vector<std::uint32_t>& ranks = region_.component.stages;
  ProducedRows& produced = last.shards.front().produced;
  for (const std::uint32_t rank : ranks) state_.times[rank].end_input({last.epoch.clock.back()});
  for (const std::uint32_t rank : ranks) batches_.finish_stage(rank, 0, true, FinishPass::deadlines, last);
  export_rows(produced, &StageOutput::produced);
  produced.clear(ranks);
  for (const std::uint32_t rank : ranks) batches_.finish_stage(rank, 0, true, FinishPass::remainder, last);
  export_rows(produced, &StageOutput::finished);
}

void RegionRunner::run_chain(EpochTask& task) {
  const bool is_last = task.epoch.positions == 0;
  if (is_last) steps_->end_input(task);
  if (region_.is_traced()) {
    trace_ = steps_->record(task, input_);
    export_rows(steps_->produced(), &StageOutput::produced);
  } else {
    steps_->run(task, &input_);
  }
  if (!is_last) return;
  steps_->produced().clear(region_.component.stages);
  steps_->finish_stages(task, true);
  export_rows(steps_->produced(), &StageOutput::finished);
}

void RegionRunner::export_rows(const ProducedRows& produced, Produced StageOutput::* to) {
  for (std::size_t s = 0; s < outputs_.size(); ++s) {
    const Produced* const rows = produced.of(region_.stages[s].rank);
    if (region_.stages[s].is_exported && rows != nullptr) outputs_[s].*to = *rows;
  }
}

RegionOutput RegionRunner::take_output(EpochTask& task) {
  ShardWork& work = task.shards.front();
  for (std::size_t s = 0; s < outputs_.size(); ++s) {
    const std::uint32_t rank = region_.stages[s].rank;
    StageOutput& stage = outputs_[s];
    stage.effects = std::move(work.effects[rank]);
    stage.effects.take_emitted_severities();
    if (!stage.effects.empty() || !stage.produced.empty() || !stage.finished.empty())
      stage.turns = std::move(work.notes[rank].turns);
  }
  input_ = {};
  settle_tables(state_, region_.component.tables, 0, task.epoch);
  RegionOutput output = status();
  output.trace = std::exchange(trace_, {});
  return output;
}

RegionOutput RegionRunner::status() {
  RegionOutput output;
  output.stages = std::exchange(outputs_, {});
  output.stages.resize(region_.stages.size());
  for (std::size_t s = 0; s < output.stages.size(); ++s) {
    StageRunner& runner = state_.stages[region_.stages[s].rank];
    output.stages[s].counts = runner.take_counts();
    for (std::size_t op = 0; op < region_.stages[s].operators; ++op) {
      const catalog::OperatorSpec& spec = *runner.stage().operators[op].spec;
      OperatorStatus& own = output.stages[s].operators.emplace_back();
      own.usage = runner.operator_at(op).usage();
      if (spec.needs_time()) own.deadline = runner.operator_at(op).next_deadline();
      if (steps_ && spec.holds_rows()) own.lower_bound = runner.operator_at(op).output_time_lower_bound();
    }
  }
  return output;
}

}  // namespace varpulis::runtime
