#include "plan/shard_timing.h"

#include <algorithm>

#include <fmt/format.h>

#include "plan/key_routing.h"

namespace varpulis::plan {
namespace {

constexpr std::string_view chain_hint =
    "chain only tumbling windows with `align: true`, each a multiple of the previous one and in a "
    "stream with one input and no `.watermark`, or move the operator to a separate program";

bool is_reordering(const Stage& stage, std::size_t op) {
  return stage.settings.event_time && stage.operators[op].spec == stage.settings.event_time->reorder;
}

bool has_no_state(const Stage& stage) {
  return std::ranges::all_of(stage.operators, [](const catalog::BoundOperator& each) {
    return each.spec->state_scope().rows == catalog::StateScope::Rows::none;
  });
}

}  // namespace

std::optional<PartitionObstacle> ShardTiming::enter(const Stage& stage,
                                                    const std::vector<const ShardTiming*>& producers) {
  if (stage.settings.event_time && !stage.upstream.empty()) {
    return PartitionObstacle{
        .stream = stage.name,
        .reason = fmt::format("`.watermark` of {} depends on the results of another stream for all keys", stage.name),
        .hint = "use `.watermark` only in streams that read input events directly"};
  }
  has_one_input_ = stage.inputs.size() == 1 && producers.size() <= 1;
  for (const ShardTiming* producer : producers) {
    has_reordered_producer_ = has_reordered_producer_ || producer->has_reordered_producer_ ||
                              (producer->is_reordered_ && (stage.inputs.size() > 1 || producers.size() > 1));
    if (has_turns_ && producer->has_turns_ && !(is_independent_ && has_no_state(stage))) {
      return PartitionObstacle{
          .stream = stage.name,
          .reason = fmt::format("{} reads several streams with windows or timeouts", stage.name),
          .hint = "combine the streams before the window, or move this stream to a separate program"};
    }
    has_turns_ = has_turns_ || producer->has_turns_;
    is_reordered_ = is_reordered_ || producer->is_reordered_;
    if (producer->is_buffered()) has_one_input_ = has_one_input_ && producer->has_one_input_;
    for (const std::int64_t size : producer->window_sizes_) {
      if (std::ranges::find(window_sizes_, size) == window_sizes_.end()) window_sizes_.push_back(size);
    }
  }
  return std::nullopt;
}

std::optional<PartitionObstacle> ShardTiming::pass(const Stage& stage, std::size_t op,
                                                   const catalog::StateScope& scope) {
  const catalog::OperatorSpec& spec = *stage.operators[op].spec;
  if (stage.operators[op].name == added_reorder_name) {
    if (is_independent_) return std::nullopt;  // the order of each key's rows is the same in every task
    return operator_obstacle(stage, op + 1, "waits for rows that an earlier operator buffers for other keys",
                             chain_hint);
  }
  if (spec.needs_time() && is_buffered()) {
    if (auto obstacle = check_deadlines(stage, op, scope)) return obstacle;
  }
  // A pattern that waits for the end of input orders its matches by position alone.
  const bool waits = spec.holds_rows() && spec.pattern() != nullptr && !spec.pattern()->is_row_pattern;
  if (!is_independent_ && has_turns_ && (waits || !(scope.keeps_lists || scope.inherits_turns))) {
    return operator_obstacle(
        stage, op, "follows a window, a timeout or `.watermark`, so the order of its results depends on all keys",
        "apply the operator to input events without `.watermark`, or move it to a separate program");
  }
  if (!spec.holds_rows()) return std::nullopt;
  if (!is_buffered()) has_one_input_ = true;
  has_turns_ = has_turns_ || spec.needs_time() || waits;
  is_in_time_order_ =
      is_reordering(stage, op) && stage.settings.event_time && stage.settings.event_time->allowed_lateness == 0;
  if (is_reordering(stage, op)) is_reordered_ = true;
  else window_sizes_.push_back(scope.tumbling_size);
  return std::nullopt;
}

/// A buffered row of any key delays all later deadlines after its timestamp. The delay has no effect if the row is due
/// by then anyway: a row that waits for the watermark, or one in a window that ends no later than the deadline.
std::optional<PartitionObstacle> ShardTiming::check_deadlines(const Stage& stage, std::size_t op,
                                                              const catalog::StateScope& scope) const {
  if (is_reordering(stage, op)) {
    return operator_obstacle(stage, op + 1, "reorders the window results of all keys under `.watermark`",
                             "move the operator to a stream without `.watermark` that reads this stream");
  }
  const bool under_watermark = stage.settings.event_time.has_value();
  if (under_watermark && window_sizes_.empty()) {
    if (is_independent_ || scope.orders_by_key || !stage.operators[op].spec->holds_rows()) return std::nullopt;
    return operator_obstacle(stage, op, "emits timeouts under `.watermark` in an order that depends on all keys",
                             "remove `.watermark` if events arrive in order");
  }
  const auto is_nested = [&](std::int64_t size) { return size > 0 && scope.tumbling_size % size == 0; };
  if (!under_watermark && has_one_input_ && scope.tumbling_size > 0 && std::ranges::all_of(window_sizes_, is_nested))
    return std::nullopt;
  return operator_obstacle(stage, op, "waits for rows that an earlier operator buffers for other keys", chain_hint);
}

}  // namespace varpulis::plan
