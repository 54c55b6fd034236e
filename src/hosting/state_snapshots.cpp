#include "hosting/state_snapshots.h"

#include <algorithm>

namespace varpulis::hosting {
namespace {

// A fork delays all tenants in proportion to the whole process, so it must spare a much longer pause.
constexpr std::uint64_t snapshot_bytes_min = 4 << 20, snapshot_process_divisor = 64;

std::string snapshot_warning(const Error& cause) {
  return "the state cannot be saved in the background, so saving it pauses the pipeline: " + cause.message();
}

}  // namespace

std::shared_ptr<live::EngineSnapshot> StateSnapshots::take(const engine::Engine& engine, TaskGroup* tasks,
                                                           std::uint64_t claimed_bytes) {
  if (!is_worth_a_fork() || !engine.check()) return nullptr;
  return track(live::EngineSnapshot::take(engine, options(claimed_bytes),
                                          tasks != nullptr ? tasks->capture() : live::CapturedTasks()));
}

std::shared_ptr<live::EngineSnapshot> StateSnapshots::take(const engine::PartitionTask& task) {
  return is_worth_a_fork() ? track(live::EngineSnapshot::take(task, options(0))) : nullptr;
}

bool StateSnapshots::is_worth_a_fork() const {
  return is_supported_ && account_.bytes() >= std::max(snapshot_bytes_min, budget_.used() / snapshot_process_divisor);
}

live::EngineSnapshot::Options StateSnapshots::options(std::uint64_t claimed_bytes) {
  // The pages that other pipelines write are copied too, so the caller's claim may not suffice.
  const auto added = std::make_shared<std::uint64_t>(0);
  const auto check_memory = [this, claimed_bytes, added](std::uint64_t copied_bytes) -> Result<void> {
    if (copied_bytes <= claimed_bytes + *added) return {};
    const std::uint64_t more = copied_bytes - claimed_bytes - *added + budget_.limits().server / 512;
    if (!account_.claim_if_free(more))
      return Error(ErrorCode::unavailable,
                   fmt::format("the snapshot process needs about {} MB of memory, more than the server has free. Hint: "
                               "increase --max-memory",
                               copied_bytes >> 20U));
    *added += more;
    return {};
  };
  const auto on_end = [this, added](const Result<void>& result) {
    account_.release(*added);
    if (!result && result.error().code() != ErrorCode::cancelled) warn_(snapshot_warning(result.error()));
  };
  return {.check_memory = check_memory, .on_end = on_end};
}

std::shared_ptr<live::EngineSnapshot> StateSnapshots::track(
    const Result<std::shared_ptr<live::EngineSnapshot>>& snapshot) {
  if (!snapshot) {
    is_supported_ = snapshot.error().code() != ErrorCode::unsupported;
    if (is_supported_) warn_(snapshot_warning(snapshot.error()));
    return nullptr;
  }
  std::erase_if(taken_, [](const auto& each) { return each.expired(); });
  taken_.emplace_back(*snapshot);
  return *snapshot;
}

bool StateSnapshots::is_active() const {
  return std::ranges::any_of(taken_, [](const auto& each) { return !each.expired(); });
}

void StateSnapshots::cancel() {
  for (const std::weak_ptr<live::EngineSnapshot>& each : taken_) {
    if (const std::shared_ptr<live::EngineSnapshot> snapshot = each.lock()) snapshot->cancel();
  }
}

}  // namespace varpulis::hosting
