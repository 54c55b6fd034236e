#include "runtime/tasks/task_set.h"

#include "catalog/late_observer.h"
#include "codec/time_parser_value.h"
#include "runtime/tasks/merge_results.h"
#include "runtime/tasks/task_failure.h"

namespace varpulis::runtime {
namespace {

void add_region_inputs(std::vector<TaskRequest>& requests, std::vector<RegionInput> inputs) {
  for (std::size_t t = 0; t < requests.size(); ++t) requests[t].regions.push_back(std::move(inputs[t]));
}

void add_clock_step(std::vector<catalog::TimeStep>& clock, const data::Epoch& epoch, std::uint32_t position) {
  if (clock.back().time.ns != epoch.clock[position])
    clock.push_back({.position = position, .time = {epoch.clock[position]}});
}

}  // namespace

TaskSet::TaskSet(plan::TaskSplit split, std::unique_ptr<TaskChannel> channel)
    : split_(std::move(split)), channel_(std::move(channel)), loading_(count()), loads_(count()) {}

void TaskSet::attach(GraphState& state, std::vector<std::vector<ChainScheduler>>& schedulers) {
  state_ = &state;
  for (const plan::TaskRegion& region : split_.regions) {
    const bool is_stepped = region.component.stepped;
    regions_.emplace_back(state, region, is_stepped ? &schedulers[region.parent].front() : nullptr, count());
    for (const plan::TaskStage& stage : region.stages) {
      const std::vector<std::string>& types = state.plan->stages[stage.rank].raw_types;
      if (is_stepped) timeline_types_.insert(types.begin(), types.end());
      if (stage.exchanges == catalog::StateScope::CrossKey::cancellation) evaluates_foreign_rows_ = true;
    }
  }
}

const plan::TaskRegion* TaskSet::region_of(std::uint32_t component) const {
  const auto found = std::ranges::lower_bound(split_.regions, component, {}, &plan::TaskRegion::parent);
  return found == split_.regions.end() || found->parent != component ? nullptr : &*found;
}

TaskRequest TaskSet::common_request(const EpochTask& task) {
  const data::Epoch& epoch = task.epoch;
  TaskRequest request{.kind = epoch.positions == 0 ? TaskRequest::Kind::finish : TaskRequest::Kind::epoch,
                      .first_position = epoch.first_position,
                      .positions = epoch.positions,
                      .reports_late_rows = state_->options.late_observer != nullptr,
                      .reports_stage_rows = task.stage_observer != nullptr,
                      .clock = {{.position = 0, .time = {epoch.clock[0]}}},
                      .outliers = epoch.outliers,
                      .watermark_limits = epoch.watermark_limits};
  for (const data::Rows& rows : epoch.types) {
    if (!rows.empty() && timeline_types_.contains(*rows.type)) request.timeline.push_back(without_fields(rows));
  }
  if (!std::exchange(has_new_environment_, false) && time_parser_ == epoch.time_parser) return request;
  time_parser_ = epoch.time_parser;
  request.environment = TaskEnvironment{
      .variables = {}, .time_parser = codec::time_parser_value(time_parser_.get()), .late_starts = state_->late_starts};
  for (const catalog::Globals::Entry& entry : state_->globals.entries) {
    if (entry.is_mutable) request.environment->variables.push_back(entry.value);
  }
  return request;
}

/// Also counts the events of each task, once even if several regions read them.
void TaskSet::add_clock(std::vector<TaskRequest>& requests, const data::Epoch& epoch) {
  std::vector<catalog::TimeStep> whole;
  std::vector<std::uint32_t> positions, united;
  for (std::uint32_t t = 0; t < count(); ++t) {
    positions.clear();
    bool needs_whole = evaluates_foreign_rows_;
    for (const RegionMerger& region : regions_) {
      united.resize(positions.size() + region.shares().positions(t).size());
      united.erase(std::ranges::set_union(positions, region.shares().positions(t), united.begin()).out, united.end());
      positions.swap(united);
      needs_whole = needs_whole || region.may_fire(t);
    }
    loads_[t].events += positions.size();
    if (!needs_whole) {
      for (const std::uint32_t position : positions) add_clock_step(requests[t].clock, epoch, position);
      continue;
    }
    if (whole.empty()) {
      whole = requests[t].clock;
      for (std::uint32_t position = 1; position < epoch.positions; ++position) add_clock_step(whole, epoch, position);
    }
    requests[t].clock = whole;
  }
}

void TaskSet::sample_keys() {
  std::vector<plan::ShardKey> sampled;
  for (std::size_t r = 0; r < regions_.size(); ++r) {
    for (const plan::ShardKey& key : split_.regions[r].component.division.keys) {
      if (std::ranges::find(sampled, key) != sampled.end()) continue;
      sampled.push_back(key);
      for (std::uint32_t t = 0; t < count(); ++t) {
        for (const data::Rows& rows : regions_[r].events_of(t)) {
          if (*rows.type == key.type) loads_[t].keys.add(rows, key);
        }
      }
    }
  }
}

bool TaskSet::has_all_states(const TaskReply& reply) const {
  auto next = reply.states.begin();
  for (const plan::TaskRegion& region : split_.regions) {
    for (const plan::TaskStage& stage : region.stages) {
      for (std::uint32_t op = 0; op < stage.operators; ++op, ++next) {
        if (next == reply.states.end() || next->rank != stage.rank || next->op != op) return false;
      }
    }
  }
  return next == reply.states.end();
}

/// `replies_` has the replies of the preceding tasks.
bool TaskSet::fits(const TaskReply& reply, const TaskRequest& sent) const {
  if (reply.first_position != sent.first_position || reply.positions != sent.positions) return false;
  if (sent.kind == TaskRequest::Kind::save) return has_all_states(reply);
  if (sent.kind == TaskRequest::Kind::load && !reply.load_error.empty()) return true;
  if (sent.kind == TaskRequest::Kind::load && reply.waits()) return false;
  if (!reply.late_rows.empty() && state_->options.late_observer == nullptr) return false;
  if (!reply.stage_rows.empty() && !reports_stage_rows_) return false;
  if (reply.regions.size() != regions_.size()) return false;
  const bool waits = reply.waits(), has_peer = sent.kind != TaskRequest::Kind::load && !replies_.empty();
  for (std::size_t r = 0; r < regions_.size(); ++r) {
    if (has_peer && reply.regions[r].waits_at != replies_.front().regions[r].waits_at) return false;
    if (!regions_[r].fits(reply.regions[r], !waits)) return false;
  }
  return true;
}

Result<void> TaskSet::receive(std::uint32_t task, const TaskRequest& sent) {
  VARPULIS_TRY(const std::string bytes, channel_->receive(task));
  VARPULIS_TRY(TaskReply reply, decode_reply(bytes, known_));
  if (!fits(reply, sent) || !adopt_reply(reply, task, *state_->plan))
    return corrupt_task_message("the reply does not match the request or the program");
  replies_.push_back(std::move(reply));
  return {};
}

Result<void> TaskSet::call(std::vector<TaskRequest> requests) {
  if (!health_) return health_;
  const TaskRequest sent{.kind = requests.front().kind,
                         .first_position = requests.front().first_position,
                         .positions = requests.front().positions};
  for (std::uint32_t t = 0; t < count(); ++t) channel_->send(t, encode(std::move(requests[t])));
  replies_.clear();
  for (std::uint32_t t = 0; t < count() && health_; ++t) {
    if (const Result<void> received = receive(t, sent); !received) health_ = task_failure(t, received.error());
  }
  return health_;
}

std::vector<RegionOutput*> TaskSet::outputs_of(std::size_t region) {
  std::vector<RegionOutput*> outputs;
  outputs.reserve(replies_.size());
  for (TaskReply& reply : replies_) outputs.push_back(&reply.regions[region]);
  return outputs;
}

void TaskSet::notify_observers(const EpochTask& task) const {
  for (const TaskReply& reply : replies_) {
    for (const ObservedRows& late : reply.late_rows)
      state_->options.late_observer->late(late.stream, late.rows, 0, late.watermark);
    for (const ObservedRows& left : reply.stage_rows) task.stage_observer->stage_left(left.stream, left.rows);
  }
}

Result<void> TaskSet::run(EpochTask& task) {
  if (!health_) return health_;
  reports_stage_rows_ = task.stage_observer != nullptr;
  saved_.clear();
  is_gathered_ = false;
  std::vector<TaskRequest> requests(count(), common_request(task));
  for (RegionMerger& region : regions_) add_region_inputs(requests, region.begin(task));
  if (task.epoch.positions > 0) {
    add_clock(requests, task.epoch);
    sample_keys();
  }
  for (;;) {
    VARPULIS_CHECK(call(std::exchange(requests, {})));
    notify_observers(task);
    if (!replies_.front().waits()) break;
    requests.assign(count(), {.kind = TaskRequest::Kind::resume,
                              .first_position = task.epoch.first_position,
                              .positions = task.epoch.positions});
    for (std::size_t r = 0; r < regions_.size(); ++r) add_region_inputs(requests, regions_[r].exchange(outputs_of(r)));
  }
  for (std::size_t r = 0; r < regions_.size(); ++r) regions_[r].complete(outputs_of(r), task);
  return {};
}

void TaskSet::gather() {
  if (std::exchange(is_gathered_, true)) return;
  if (!call(std::vector<TaskRequest>(count(), {.kind = TaskRequest::Kind::save}))) return;
  for (TaskReply& reply : replies_) {
    for (OperatorState& each : reply.states) saved_[{each.rank, each.op}].push_back(std::move(each.bytes));
  }
}

const std::vector<std::string>& TaskSet::saved(std::uint32_t rank, std::size_t op) {
  gather();
  return saved_[{rank, op}];
}

Result<void> TaskSet::scatter() {
  saved_.clear();
  is_gathered_ = false;
  std::vector<TaskRequest> requests(count(), {.kind = TaskRequest::Kind::load});
  for (std::uint32_t t = 0; t < count(); ++t) requests[t].states = std::exchange(loading_[t], {});
  VARPULIS_CHECK(call(std::move(requests)));
  for (const TaskReply& reply : replies_) {
    if (!reply.load_error.empty()) return Error(ErrorCode::invalid_data, reply.load_error);
  }
  for (std::size_t r = 0; r < regions_.size(); ++r) regions_[r].take_status(outputs_of(r));
  return {};
}

std::uint64_t TaskSet::state_bytes(std::uint32_t task) const {
  std::uint64_t bytes = 0;
  for (const RegionMerger& region : regions_) bytes += region.state_bytes(task);
  return bytes;
}

}  // namespace varpulis::runtime
