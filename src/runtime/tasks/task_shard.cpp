#include "runtime/tasks/task_shard.h"

#include <algorithm>

#include <fmt/format.h>

#include "codec/time_parser_value.h"
#include "runtime/budget_pools.h"

namespace varpulis::runtime {

TaskShard::TaskShard(std::shared_ptr<const plan::Plan> plan, const GraphOptions& options)
    : state_(std::move(plan), options), split_(plan::task_split(*state_.plan)) {
  for (const plan::TaskRegion& region : split_.regions) regions_.emplace_back(state_, region);
  pool_budget(state_, [this](std::uint32_t rank, std::size_t op) {
    return std::ranges::any_of(split_.regions, [&](const plan::TaskRegion& region) {
      const plan::TaskStage* const stage = region.find(rank);
      return stage != nullptr && op < stage->operators;
    });
  });
}

Result<std::string> TaskShard::handle(std::string_view bytes) {
  VARPULIS_TRY(TaskRequest request, decode_request(bytes, known_));
  if ((request.kind == TaskRequest::Kind::resume) == is_between_epochs())
    return corrupt_task_message("the request is out of sequence");
  if (request.environment) VARPULIS_CHECK(set_environment(std::move(*request.environment)));
  reply_ = {.first_position = request.first_position, .positions = request.positions};
  if (request.kind == TaskRequest::Kind::save) {
    reply_.states = save();
  } else if (request.kind != TaskRequest::Kind::load) {
    VARPULIS_CHECK(run(std::move(request)));
  } else if (const Result<void> loaded = load(request.states); !loaded) {
    reply_.load_error = loaded.error().message();  // the fault is in the checkpoint, so another task would fail too
  } else {
    for (RegionRunner& region : regions_) reply_.regions.push_back(region.status());
  }
  return encode(std::exchange(reply_, {}));
}

Result<void> TaskShard::set_environment(TaskEnvironment environment) {
  std::vector<catalog::Globals::Entry>& entries = state_.globals.entries;
  if (std::ranges::count_if(entries, &catalog::Globals::Entry::is_mutable) != std::ssize(environment.variables))
    return corrupt_task_message("its variables are not those of the program");
  auto value = environment.variables.begin();
  for (catalog::Globals::Entry& entry : entries) {
    if (entry.is_mutable) entry.value = *value++;
  }
  VARPULIS_TRY(epoch_.time_parser, codec::time_parser_of(environment.time_parser));
  for (const plan::LateStart& start : environment.late_starts) {
    if (start.rank >= state_.stages.size() || start.op >= state_.stages[start.rank].operator_count())
      return corrupt_task_message("it has the start of an unknown operator");
  }
  state_.set_late_starts(environment.late_starts);
  environment_ = std::move(environment);
  return {};
}

void TaskShard::begin_epoch(TaskRequest& request) {
  epoch_.first_position = request.first_position;
  epoch_.positions = request.positions;
  epoch_.clock.clear();
  std::int64_t clock = request.clock.front().time.ns;
  for (const catalog::TimeStep& step : request.clock)
    epoch_.clock.resize(step.position, std::exchange(clock, step.time.ns));
  epoch_.clock.resize(std::max<std::uint32_t>(request.positions, 1), clock);
  epoch_.types = std::move(request.timeline);
  epoch_.outliers = std::move(request.outliers);
  epoch_.watermark_limits = std::move(request.watermark_limits);
  epoch_.type_of_position.clear();
  epoch_.type_of_position.resize(request.positions, data::Epoch::no_type);
  for (std::uint32_t t = 0; t < epoch_.types.size(); ++t) {
    for (std::size_t i = 0; i < epoch_.types[t].size(); ++i) epoch_.type_of_position[epoch_.types[t].position(i)] = t;
  }
  state_.options.late_observer = request.reports_late_rows ? this : nullptr;
  StageObserver* const observer = request.reports_stage_rows ? this : nullptr;
  task_ = std::make_unique<EpochTask>(epoch_, state_.raw_types, state_.stages.size(), 1, true, observer);
  task_->shards.front().notes.resize(state_.stages.size());
}

Result<void> TaskShard::run(TaskRequest request) {
  const bool begins = is_between_epochs(), is_last = request.kind == TaskRequest::Kind::finish;
  const bool has_epoch =
      begins ? !request.clock.empty() && is_last == (request.positions == 0) && (!is_last || request.timeline.empty())
             : request.positions == epoch_.positions;
  if (!has_epoch || request.regions.size() != regions_.size()) return corrupt_task_message("its epoch is incomplete");
  if (begins) begin_epoch(request);
  reply_.regions.resize(regions_.size());
  for (std::size_t r = 0; r < regions_.size(); ++r) {
    if (begins) {
      VARPULIS_TRY(reply_.regions[r], regions_[r].begin(std::move(request.regions[r]), *task_));
    } else {
      reply_.regions[r] = regions_[r].resume(std::move(request.regions[r]), *task_);
    }
  }
  if (reply_.waits()) return {};
  for (StageRunner& stage : state_.stages) stage.shrink_tables(epoch_);
  for (std::size_t r = 0; r < regions_.size(); ++r) reply_.regions[r] = regions_[r].take_output(*task_);
  task_ = nullptr;
  return {};
}

std::vector<OperatorState> TaskShard::save() const {
  std::vector<OperatorState> states;
  for (const plan::TaskRegion& region : split_.regions) {
    for (const plan::TaskStage& stage : region.stages) {
      const StageRunner& runner = state_.stages[stage.rank];
      for (std::uint32_t op = 0; op < stage.operators; ++op) {
        state::SnapshotWriter bytes;
        runner.operator_at(op).save(bytes);
        states.push_back({.rank = stage.rank,
                          .op = op,
                          .version = runner.stage().operators[op].spec->state_version(),
                          .bytes = bytes.take()});
      }
    }
  }
  return states;
}

Result<void> TaskShard::load(const std::vector<OperatorState>& states) {
  for (const OperatorState& saved : states) {
    if (saved.rank >= state_.stages.size() || saved.op >= state_.stages[saved.rank].operator_count())
      return corrupt_task_message("it has the state of an unknown operator");
    StageRunner& runner = state_.stages[saved.rank];
    state::SnapshotReader bytes(saved.bytes, saved.version);
    if (Result<void> loaded = runner.operator_at(saved.op).load(bytes); !loaded) {
      const catalog::BoundOperator& failed = runner.stage().operators[saved.op];
      runner.replace_operator(saved.op, failed.spec->make());  // the link may still take a snapshot
      return std::move(loaded).error().during(
          fmt::format("reading the saved state of operator `{}` in stream {}", failed.name, runner.stage().name));
    }
  }
  return {};
}

std::string TaskShard::snapshot() const {
  return encode(TaskRequest{.kind = TaskRequest::Kind::load, .environment = environment_, .states = save()});
}

Result<void> TaskShard::restore(std::string_view bytes) {
  VARPULIS_TRY(TaskRequest saved, decode_request(bytes, known_));
  if (saved.kind != TaskRequest::Kind::load) return corrupt_task_message("it is not a snapshot");
  if (saved.environment) VARPULIS_CHECK(set_environment(std::move(*saved.environment)));
  return load(saved.states);
}

std::uint64_t TaskShard::state_bytes() const {
  std::uint64_t bytes = 0;
  for (const plan::TaskRegion& region : split_.regions) {
    for (const plan::TaskStage& stage : region.stages) {
      for (std::uint32_t op = 0; op < stage.operators; ++op)
        bytes += state_.stages[stage.rank].operator_at(op).usage().bytes;
    }
  }
  return bytes;
}

void TaskShard::late(std::string_view stream, const data::Rows& rows, std::size_t i, EventTime watermark) {
  reply_.late_rows.push_back({.stream = std::string(stream), .rows = rows.slice(i, 1), .watermark = watermark});
}

void TaskShard::stage_left(std::string_view stream, const data::Rows& rows) {
  reply_.stage_rows.push_back({.stream = std::string(stream), .rows = rows, .watermark = {}});
}

}  // namespace varpulis::runtime
