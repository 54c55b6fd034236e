#include "verify/runs.h"

#include <algorithm>

#include "engine/silent_sink.h"

namespace varpulis::verify {
namespace {

/// The idle time after which every stream has passed the last event.
std::int64_t settling_time(const plan::Plan& plan, const engine::EngineOptions& options, std::int64_t delay_max) {
  static constexpr std::uint64_t longest = 3650 * ns_per_day;
  const auto bounded = [](auto ns) {
    return static_cast<std::int64_t>(std::min(static_cast<std::uint64_t>(ns), longest));
  };
  std::int64_t waiting = 0;
  for (const plan::Stage& stage : plan.stages) {
    std::int64_t own = bounded(std::max(stage.max_delay, options.max_delay));
    if (const auto& settings = stage.settings.event_time) {
      std::uint64_t widest = 0;
      for (const plan::Input& input : stage.inputs) widest = std::max<std::uint64_t>(widest, input.out_of_order);
      own += bounded(widest) + bounded(settings->per_key) + bounded(delay_max);
    }
    waiting = std::max(waiting, own);
  }
  return waiting + bounded(plan.input.idle_timeout.value_or(options.idle_timeout)) + ns_per_s;
}

}  // namespace

Result<compare::Difference> Runs::difference(const Side& before, const Side& after) const {
  const auto open = [&](const Side& side) {
    return compare::Run::open(setup,
                              events.parts(side.plan, side.order, settling_time(*side.plan, setup.engine, delay_max)));
  };
  VARPULIS_TRY(const std::unique_ptr<compare::Run> first, open(before));
  VARPULIS_TRY(const std::unique_ptr<compare::Run> second, open(after));
  return compare::difference(*first, *second, setup.ignored);
}

Result<std::uint64_t> Runs::first_position(const std::shared_ptr<const plan::Plan>& plan) const {
  if (setup.state.empty()) return std::uint64_t{0};
  engine::EngineOptions options = setup.engine;
  options.owns_saved_state = true;
  engine::SilentSink sink;
  engine::Engine engine(plan, options, sink);
  VARPULIS_CHECK(engine.load(setup.state));
  return engine.next_position();
}

}  // namespace varpulis::verify
