#include "live/progress_reporter.h"

#include <algorithm>

#include "live/route_plan.h"

namespace varpulis::live {
namespace {

/// A report can cost the receiver a journal entry, and some operators search all keys for their bound.
constexpr std::int64_t progress_interval = 50 * ns_per_ms;

std::string first_route_for(const plan::Plan& plan, std::string_view type) {
  for (const sema::BoundSink& sink : plan.sinks) {
    if (sink.type != route_type) continue;
    if (const RouteSpec route = route_in(sink.parameters); matches_event_type(route.event_types, type)) return route.id;
  }
  return {};
}

}  // namespace

void ProgressReporter::use_plan(const Task& task) {
  constexpr std::int64_t duration_max = INT64_MAX / 4;  // sums of durations must not overflow
  plan_ = &task.engine->plan();
  streams_.clear();
  std::int64_t delay = task.max_delay;
  const auto is_routed = [this](const std::string& type) { return first_route_for(*plan_, type) == route_; };
  for (const plan::Stage& stage : plan_->stages) {
    // A function can emit any type.
    if (!stage.outputs_final && std::ranges::none_of(output_types(stage), is_routed)) continue;
    streams_.push_back(stage.name);
    delay = std::max(delay, stage.max_delay);
  }
  idle_timeout_ = std::min(task.engine->idle_timeout(), duration_max) + std::min(delay, duration_max);
  has_changed_ = true;
}

/// Peer marks count as input. Idle ticks have positions too, but no bytes.
void ProgressReporter::note_input(const Task& task, std::int64_t now) {
  const bool has_moved = position_ != task.engine->next_position();
  if (plan_ == nullptr || events_ != task.engine->events() || (has_moved && bytes_read_ != task.bytes_read))
    input_at_ = now;
  has_changed_ = has_changed_ || has_moved;
  position_ = task.engine->next_position();
  events_ = task.engine->events();
  bytes_read_ = task.bytes_read;
}

std::optional<TaskProgress> ProgressReporter::poll(std::int64_t now) {
  due_at_.reset();
  const Task task = task_();
  if (task.engine == nullptr) return std::nullopt;
  note_input(task, now);
  if (plan_ != &task.engine->plan()) use_plan(task);
  const bool is_idle = now - input_at_ >= idle_timeout_;
  if (!is_idle) due_at_ = input_at_ + idle_timeout_;
  if (is_idle == was_idle_) {
    if (!has_changed_) return std::nullopt;
    if (now < next_report_at_) {
      due_at_ = next_report_at_;
      return std::nullopt;
    }
  }
  has_changed_ = false;
  was_idle_ = is_idle;
  next_report_at_ = now + progress_interval;
  const runtime::OutputTime bounds = task.probe->output_time(*task.engine, streams_);
  return TaskProgress{
      .time = bounds.time.ns, .pending = bounds.pending.ns, .idle_timeout = idle_timeout_, .is_idle = is_idle};
}

}  // namespace varpulis::live
