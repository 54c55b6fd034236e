#include "live/peer_marks.h"

#include <algorithm>
#include <set>

#include "live/route_records.h"
#include "plan/event_keys.h"
#include "plan/time_marks.h"
#include "runtime/idle_gaps.h"

namespace varpulis::live {
namespace {

constexpr std::size_t unread_types = 0;

/// Whether an event can advance the engine clock while a stream, or one source of its watermark, stands still.
bool has_separate_clocks(const plan::Plan& plan) {
  std::set<std::string_view> inputs;
  for (const plan::Stage& stage : plan.stages) inputs.insert(stage.input_types.begin(), stage.input_types.end());
  return inputs.size() > 1 && std::ranges::any_of(plan.stages, [&](const plan::Stage& stage) {
           return plan::follows_time(stage) && (stage.settings.event_time || stage.input_types.size() < inputs.size());
         });
}

void raise_each(std::vector<EventTime>& times, const std::vector<EventTime>& to) {
  std::ranges::transform(times, to, times.begin(), std::ranges::max);
}

}  // namespace

std::string request_mark(std::string_view record) {
  return plan::peer_prefix + std::string(record.substr(0, record.find('\n')));
}

std::string request_mark(std::string_view type, EventTime time) {
  std::string record;
  append_route_time(record, plan::peer_type(type), time);
  return request_mark(record);
}

PeerMarks::PeerMarks(const plan::Plan& plan, std::uint32_t tasks)
    : tasks_(tasks),
      interval_(std::clamp<std::int64_t>(plan.input.idle_timeout.value_or(INT64_MAX) / 6, 1, 5 * ns_per_s)),
      can_seem_idle_(has_separate_clocks(plan)) {
  std::vector<std::string> types = plan.projection.types();
  types.emplace(types.begin());
  reached_.assign(types.size(), EventTime::min());
  announced_ = reached_;
  known_.assign(tasks * types.size(), EventTime::min());
  types_ = std::make_shared<const std::vector<std::string>>(std::move(types));
}

std::size_t PeerMarks::index_of(std::string_view type) const {
  const auto found = std::ranges::lower_bound(*types_, type);
  return found != types_->end() && *found == type ? static_cast<std::size_t>(found - types_->begin()) : unread_types;
}

void PeerMarks::observe(std::size_t type, EventTime time, std::uint32_t task, const Send& send) {
  if (time == reached_[type]) known_[task * reached_.size() + type] = time;
  if (time <= reached_[type]) return;
  can_seem_idle_ = can_seem_idle_ || type == unread_types;
  // Tasks must see the same pauses as one process, so each type advances in steps far below the idle timeout.
  const auto is_step = [&] { return can_seem_idle_ && runtime::between(announced_[type], time) >= interval_; };
  if (is_step()) flush_all(send);
  reached_[type] = known_[task * reached_.size() + type] = time;
  if (is_step()) flush_all(send);
}

void PeerMarks::flush(std::uint32_t task, const Send& send) {
  std::vector<std::pair<EventTime, std::size_t>> missing;
  for (std::size_t type = 0; type < reached_.size(); ++type) {
    if (std::exchange(known_[task * reached_.size() + type], reached_[type]) < reached_[type])
      missing.emplace_back(reached_[type], type);
  }
  std::ranges::sort(missing);
  for (const auto& [time, type] : missing) {
    std::string record;
    append_route_time(record, plan::peer_type((*types_)[type]), time);
    send(task, record);
  }
}

void PeerMarks::flush_all(const Send& send) {
  for (std::uint32_t task = 0; task < tasks_; ++task) flush(task, send);
  announced_ = reached_;
}

void PeerMarks::forget(std::uint32_t task) {
  std::ranges::fill(std::span(known_).subspan(task * reached_.size(), reached_.size()), EventTime::min());
}

void PeerMarks::merge(const PeerMarks& other) {
  can_seem_idle_ = can_seem_idle_ || other.can_seem_idle_;
  raise_each(reached_, other.reached_);
  raise_each(announced_, other.announced_);
  raise_each(known_, other.known_);
}

void PeerMarks::retract_after(EventTime limit) {
  for (std::vector<EventTime>* const times : {&reached_, &announced_, &known_})
    std::ranges::replace_if(*times, [limit](EventTime time) { return time > limit; }, EventTime::min());
}

}  // namespace varpulis::live
